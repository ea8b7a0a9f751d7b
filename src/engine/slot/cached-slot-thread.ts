/**
 * The entry of a slot's thread. It is a module of its own, because the code cache covers only the
 * files that are loaded after it is turned on.
 */

import { useCodeCache } from "../../base/cache/code-cache.ts";
import { enterLoadingMode } from "./loading-mode.ts";

enterLoadingMode();
useCodeCache("slot");
void import("./slot-thread.ts");
