-- The tables of a bike-sharing service. The variable `rows` is the number of rides.
create macro pick(i, salt, n) as (hash(i * 16 + salt) % n::ubigint)::int;
set variable riders = getvariable('rows') // 20;
copy (
  select i::int id, 'Station ' || i as name, 'City ' || pick(i, 0, 12) city, 10 + pick(i, 1, 30) docks
  from range(2000) t(i)
) to 'stations.csv';
copy (
  select i::int id, 'r' || i || '@' || ['post', 'Mail', 'uni', 'firm'][1 + pick(i, 2, 4)] || '.example' email,
    ['basic', 'basic', 'plus', 'student'][1 + pick(i, 3, 4)] plan,
    case when pick(i, 4, 10) > 0 then 1950 + pick(i, 5, 55) end born
  from range(getvariable('riders')) t(i)
) to 'riders.parquet';
copy (
  select i::int id, pick(i, 6, getvariable('riders')) rider, pick(i, 7, 2000) origin, pick(i, 8, 2000) destination,
    'B-' || pick(i, 9, 20000) bike, timestamp '2024-01-01' + to_seconds(i * 63000000 // getvariable('rows')) started,
    60 + pick(i, 10, 3600) as seconds, pick(i, 11, 2000) / 100 fare,
    case when pick(i, 12, 8) = 0 then 'PROMO' || pick(i, 13, 40) end coupon
  from range(getvariable('rows')) t(i)
) to 'rides.parquet';
copy (
  select pick(i, 14, getvariable('rows')) ride, 1 + pick(i, 15, 5) stars,
    ['Fine', 'The brakes squeak', 'Flat tyre', 'Weak BRAKE', 'Quick and clean'][1 + pick(i, 1, 5)] remark
  from range(getvariable('rows') // 20) t(i)
) to 'reviews.ndjson' (format json);
copy (
  select (i % 2000)::int station, timestamp '2024-01-01' + to_seconds(i * 630000000 // getvariable('rows')) counted,
    pick(i, 2, 40) bikes
  from range(getvariable('rows') // 10) t(i)
) to 'stock.parquet';
