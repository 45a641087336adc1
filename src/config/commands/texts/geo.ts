/** Constant replies of geo commands. */

const NO_CENTRE = '-ERR exactly one of FROMMEMBER or FROMLONLAT can be specified for';
const NO_SHAPE = '-ERR exactly one of BYRADIUS and BYBOX can be specified for';
const NO_DETAILS = 'is not compatible with WITHDIST, WITHHASH and WITHCOORD options\r\n';

export const GEO_TEXTS = {
  /** A prefix: the coordinates and CR LF follow. */
  GEO_INVALID_POSITION: '-ERR invalid longitude,latitude pair ',
  GEO_INVALID_UNIT: '-ERR unsupported unit provided. please use M, KM, FT, MI\r\n',
  GEO_INVALID_RADIUS: '-ERR need numeric radius\r\n',
  GEO_INVALID_WIDTH: '-ERR need numeric width\r\n',
  GEO_INVALID_HEIGHT: '-ERR need numeric height\r\n',
  GEO_NEGATIVE_RADIUS: '-ERR radius cannot be negative\r\n',
  GEO_NEGATIVE_BOX: '-ERR height or width cannot be negative\r\n',
  GEO_INVALID_VERTICES: '-ERR invalid number of vertices\r\n',
  GEO_FEW_VERTICES: '-ERR GEOSEARCH BYPOLYGON must have at least 3 vertices\r\n',
  GEO_MANY_VERTICES: '-ERR GEOSEARCH BYPOLYGON can have at most 4096 vertices\r\n',
  GEO_NO_MEMBER: '-ERR could not decode requested zset member\r\n',
  GEO_INVALID_COUNT: '-ERR COUNT must be > 0\r\n',
  GEO_ANY_WITHOUT_COUNT: '-ERR the ANY argument requires COUNT argument\r\n',
  GEOSEARCH_NO_CENTRE: `${NO_CENTRE} GEOSEARCH\r\n`,
  GEOSEARCH_NO_SHAPE: `${NO_SHAPE} GEOSEARCH\r\n`,
  GEOSEARCHSTORE_NO_CENTRE: `${NO_CENTRE} GEOSEARCHSTORE\r\n`,
  GEOSEARCHSTORE_NO_SHAPE: `${NO_SHAPE} GEOSEARCHSTORE\r\n`,
  GEOSEARCHSTORE_WITH_DETAILS: `-ERR GEOSEARCHSTORE ${NO_DETAILS}`,
  GEORADIUS_STORE_WITH_DETAILS: `-ERR STORE option in GEORADIUS ${NO_DETAILS}`,
} as const;
