-- durations
select os, pool, quantile_cont(s, 0.5), quantile_cont(s, 0.95), count(*)
from (select runner.os, coalesce(runner.pool, 'shared') pool, (epoch_us(finished) // 1000 - epoch_us(queued) // 1000) / 1000 s
  from 'builds.parquet' where finished is not null) group by all

-- teams
select labels['team'], labels['tier'], sum(cost), count(*) filter (retried) from 'builds.parquet' group by all

-- steps
select os, s.name, avg(s.ms), max(s.ms) from (select runner.os, unnest(steps) s from 'builds.parquet') group by all

-- breakers
select lower(regexp_extract(author, '<(.+)>', 1)), count(*), sum(added + removed)
from 'builds.parquet' join 'commits.csv' using (sha) where branch = 'main' and status = 'failed'
group by 1 order by 2 desc, 1 limit 25

-- flaky
select coalesce(language, 'unknown'), count(*)
from (select sha, count(*) filter (status = 'passed') passed, count(*) filter (status = 'failed') failed, first(repo) repo
  from 'builds.parquet' group by 1) join 'repos.ndjson' on id = repo
where passed > 0 and failed > 0 group by 1

-- errors
select split_part(test, ' > ', 1), error.type || ': ' || regexp_replace(error.message, '\d+', 'N', 'g'), count(*)
from 'tests.ndjson.gz' where error is not null group by all

-- recovery
with runs as (select repo, queued, status, lag(status) over (partition by repo order by queued) previous
    from 'builds.parquet' where branch = 'main' and status in ('failed', 'passed')),
  changes as (select *, lag(queued) over (partition by repo order by queued) broken from runs where status is distinct from previous)
select month(broken), count(*), avg((epoch_us(queued) // 1000 - epoch_us(broken) // 1000) / 60000)
from changes where status = 'passed' and broken is not null group by 1

-- billing
select split_part(name, '/', 1), sum(case when private then cost * 2 else cost end), max(cost)
from 'builds.parquet' join 'repos.ndjson' r on r.id = repo where status <> 'cancelled' group by 1

-- scopes
select m.type, m.scope, epoch_ms(authored) // 604800000, count(*), count(*) filter (message like '%#%')
from (select *, regexp_extract(message, '^(\w+)\((\w+)\):', ['type', 'scope']) m from 'commits.csv')
where m.type <> '' group by all

-- slowest
select id, list_sum(list_transform(steps, lambda s: s.ms)) total, list_filter(steps, lambda s: s.name = 'deploy')[1].ms deploy
from 'builds.parquet' where deploy is not null order by total desc, id limit 100
