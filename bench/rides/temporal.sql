-- local-days
select timezone('America/New_York', timezone('UTC', started))::date, count(*), sum(seconds)
from 'rides.parquet' group by all

-- night-rides
select date_trunc('week', t)::date, count(*)
from (select timezone('Europe/Berlin', timezone('UTC', started)) t from 'rides.parquet')
where hour(t) < 6 or hour(t) >= 22 group by all

-- billing-days
select strftime(due, '%Y-%m'), sum(due - started::date)
from (select started, (started::date + interval 1 month)::date due from 'rides.parquet') group by all
