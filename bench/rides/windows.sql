-- running-fares
select id, row_number() over w, lag(fare) over w, sum(seconds) over w
from 'rides.parquet' window w as (partition by rider order by started rows unbounded preceding)

-- moving-load
select id, sum(seconds) over (partition by origin order by started range interval 7 days preceding),
  sum(seconds) over (partition by origin)
from 'rides.parquet'

-- latest-stock
select id, bikes from 'rides.parquet' asof left join 'stock.parquet' on origin = station and started >= counted
