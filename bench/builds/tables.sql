-- The tables of a build service, with structs, maps, lists, UUIDs and decimals. The variable `rows` is the number of builds.
create macro pick(i, salt, n) as (hash(i::bigint * 64 + salt) % n::ubigint)::int;
create macro skewed(i, salt, n) as floor(n * pow(pick(i, salt, 1000000) / 1e6, 3))::int;
create macro word(i, salt) as ['fix', 'add', 'remove', 'cache', 'parser', 'retry', 'docs', 'bump', 'flaky', 'login',
  'crash', 'layout', 'naïve', 'index', 'token', 'build'][1 + pick(i, salt, 16)];
create macro sha(i) as md5(i::text) || md5((i + 1)::text)[1:8];
copy (
  select md5(i::text)::uuid id, skewed(i // 3, 1, 20000) repo, sha(i // 3) sha,
    case when pick(i, 2, 3) = 0 then 'main' else 'feature/' || word(i // 3, 3) || '-' || pick(i // 3, 4, 9000) end branch,
    make_timestamp(1735689600000000 + i * 4000000 + pick(i, 5, 1000000)) queued,
    case when pick(i, 6, 50) > 0 then make_timestamp(1735689602000000 + i * 4000000 + skewed(i, 7, 2000000000)) end finished,
    ['passed', 'failed', 'cancelled', 'timeout'][1 + skewed(i, 8, 4)] status,
    case when pick(i, 9, 10) > 0 then pick(i, 10, 4) = 0 end retried,
    {'os': ['linux', 'macos', 'windows'][1 + skewed(i, 11, 3)], 'cores': 2 << pick(i, 12, 4),
      'pool': case when pick(i, 13, 5) > 0 then 'pool-' || pick(i, 14, 30) end} runner,
    (skewed(i, 15, 5000000) / 1e6)::decimal(38, 9) as cost,
    map(['team', 'tier'], ['t' || skewed(i, 16, 300), ['free', 'pro'][1 + pick(i, 17, 2)]]) labels,
    list_transform(range(1 + pick(i, 18, 4)),
      lambda k: {'name': ['checkout', 'install', 'test', 'deploy'][k + 1], 'ms': skewed(i + k * 7777777, 19, 600000)}) steps
  from range(getvariable('rows')) t(i)
) to 'builds.parquet' (compression zstd);
copy (
  select sha(i) sha, 'Developer ' || skewed(i, 2, 20000) || ' <Dev' || skewed(i, 2, 20000) || '@example.com>' author,
    strftime(timestamp '2025-01-01' + to_seconds(i * 12), '%Y-%m-%dT%H:%M:%S') || ['+00:00', '+02:00', '-07:00'][1 + pick(i, 3, 3)] authored,
    word(i, 4) || '(' || word(i, 5) || '): ' || word(i, 6) || ', ' || word(i, 7) ||
      case when pick(i, 8, 4) = 0 then ' "quoted" #' || pick(i, 9, 90000) else '' end message,
    skewed(i, 10, 3000) added, skewed(i, 11, 1500) removed
  from range(getvariable('rows') // 3) t(i)
) to 'commits.csv';
copy (
  select i id, 'org' || skewed(i, 1, 2000) || '/' || word(i, 2) || '-' || i as name,
    ['TypeScript', 'Go', 'Rust', 'Python', null][1 + pick(i, 3, 5)] as language, pick(i, 4, 4) = 0 as private
  from range(20000) t(i)
) to 'repos.ndjson' (format json);
copy (
  select 'suite' || skewed(i, 2, 400) || ' > case ' || skewed(i, 3, 60) test, skewed(i, 5, 3000000) / 1000 ms,
    md5(pick(i, 1, getvariable('rows'))::text)::uuid build,
    case when pick(i, 6, 20) = 0 then {'type': ['Timeout', 'Assert'][1 + pick(i, 7, 2)],
      'message': 'expected ' || pick(i, 8, 100) || ' at line ' || pick(i, 9, 900)} end as error
  from range(getvariable('rows') * 5 // 8) t(i)
) to 'tests.ndjson.gz' (format json);
