export default { test: { include: ['small-tests.mjs'] } };
