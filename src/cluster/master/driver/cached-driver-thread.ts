/**
 * The entry of a driver's thread. It is a module of its own, because the code cache covers only the
 * files that are loaded after it is turned on.
 */

import { saveCodeCache, useCodeCache } from "../../../base/cache/code-cache.ts";

useCodeCache("driver");
void import("./driver-thread.ts").then(() => saveCodeCache());
