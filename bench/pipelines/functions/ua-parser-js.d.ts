/** The part of the library that is used. It is not installed when types are checked. */

declare module "ua-parser-js" {
  export default class UAParser {
    constructor(agent: string);
    getBrowser(): { name?: string; major?: string };
    getOS(): { name?: string };
  }
}
