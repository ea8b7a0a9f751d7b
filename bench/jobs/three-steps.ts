/** How many users have each number of different pages, from the log of a web server. */

import { from, text } from "sheaf";

const REQUEST = /^\S+ - (\S+) [^"]*"GET (\S+)/;

export default from(text())
  .flatMap((line) => {
    const [, user, url] = REQUEST.exec(line) ?? [];
    return user === undefined ? [] : [{ user, url }];
  })
  .groupBy("user", "url")
  .count()
  .groupBy("user")
  .count()
  .groupBy(({ count }) => ({ pages: count }))
  .count()
  .map(({ pages, count }) => ({ pages, users: count }));
