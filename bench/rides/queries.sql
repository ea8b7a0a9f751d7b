-- monthly-revenue
select strftime(started, '%Y-%m'), plan, sum(fare), count(*)
from 'rides.parquet' r join 'riders.parquet' p on rider = p.id group by all order by 1, 2

-- summer-routes
select s.city || ' to ' || e.city, count(*)
from 'rides.parquet' r join 'stations.csv' s on origin = s.id join 'stations.csv' e on destination = e.id
where started >= '2024-06-01' and started < '2024-09-01' and s.city <> e.city group by all order by 2 desc, 1 limit 10

-- age-groups
select case when born is null then 'unknown' when 2025 - born < 30 then 'young' when 2025 - born < 60 then 'adult'
  else 'senior' end, avg(seconds / 60)
from 'rides.parquet' r join 'riders.parquet' p on rider = p.id where dayofweek(started) in (0, 6) group by all order by 1

-- bad-brakes
select bike, count(*) from 'rides.parquet' r join 'reviews.ndjson' on id = ride
where stars <= 2 and contains(lower(remark), 'brake') group by all order by 2 desc, 1 limit 20

-- coupons
select coupon, count(distinct rider), sum(fare * case plan when 'basic' then 0.1 when 'plus' then 0.2 else 0.5 end)
from 'rides.parquet' r left join 'riders.parquet' p on rider = p.id where coupon like 'PROMO1%' group by all order by 1

-- lapsed-riders
select lower(split_part(email, '@', 2)), count(*) from 'riders.parquet' p
anti join (from 'rides.parquet' where started >= '2025-11-01') on p.id = rider group by all order by 1

-- long-rides
select name, count(*) from 'rides.parquet' r
join (select origin, avg(seconds) mean from 'rides.parquet' group by all) using (origin) join 'stations.csv' s on origin = s.id
where city = 'City 3' and seconds / mean > 1.9 group by all order by 1

-- top-students
select email, sum(seconds) // 60 from 'rides.parquet' r join 'riders.parquet' p on rider = p.id
group by email, plan having plan = 'student' order by sum(seconds) desc, 1 limit 25

-- rush-hours
select city, hour(started), count(*), max(seconds) from 'rides.parquet' r join 'stations.csv' s on origin = s.id
where docks >= 20 and dayofweek(started) between 1 and 5 group by all order by 1, 2

-- ratings
select city, avg(stars) from 'rides.parquet' r join 'stations.csv' s on origin = s.id
join 'riders.parquet' p on rider = p.id join 'reviews.ndjson' on r.id = ride
where plan = 'plus' or coalesce(born, 2000) < 1960 group by all order by 1
