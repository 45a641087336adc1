/** Calls the handler of a geo command. */
import { command } from "../../command/context";
import { geoadd, geodist, geohash, geopos } from "./members";
import { FROM_MEMBER, FROM_POSITION, IS_GEOSEARCH, MAY_STORE } from "./query";
import { searchPlaces } from "./search";
import * as C from "../../generated/commands";

/** Returns false if the current command is not one. */
export function dispatchGeo(): bool {
  switch (command) {
    case C.GEOADD: geoadd(); break;
    case C.GEOPOS: geopos(); break;
    case C.GEOHASH: geohash(); break;
    case C.GEODIST: geodist(); break;
    case C.GEOSEARCH: searchPlaces(IS_GEOSEARCH); break;
    case C.GEOSEARCHSTORE: searchPlaces(IS_GEOSEARCH | MAY_STORE); break;
    case C.GEORADIUS: searchPlaces(FROM_POSITION | MAY_STORE); break;
    case C.GEORADIUS_RO: searchPlaces(FROM_POSITION); break;
    case C.GEORADIUSBYMEMBER: searchPlaces(FROM_MEMBER | MAY_STORE); break;
    case C.GEORADIUSBYMEMBER_RO: searchPlaces(FROM_MEMBER); break;
    default: return false;
  }
  return true;
}
