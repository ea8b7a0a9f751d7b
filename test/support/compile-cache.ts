/**
 * Lets the processes that run tests share what Node has compiled: each of them imports much of src/
 * and vitest. Only they use this cache. What tests start does not, so that it starts as it does for
 * a user. Loaded before each test file.
 */

import module from "node:module";
import process from "node:process";
import { afterAll } from "vitest";

delete process.env.NODE_COMPILE_CACHE;
// Node would write the cache at the exit, but vitest kills its processes.
afterAll(() => module.flushCompileCache());
