-- filter
select sum(l_extendedprice * l_discount) as revenue from 'lineitem.parquet'
where year(l_shipdate) = 1994 and l_discount between 0.05 and 0.07 and l_quantity < 24

-- lookup
select sum(l_quantity * p_size) as total from 'lineitem.parquet' join 'part.parquet' on l_partkey = p_partkey

-- join
select sum(l_quantity * o_totalprice) as total
from 'lineitem.parquet' join 'orders.parquet' on l_orderkey = o_orderkey

-- few-groups
select l_shipmode, sum(l_quantity) as quantity from 'lineitem.parquet' group by l_shipmode

-- many-groups
select count(*) as orders
from (select l_orderkey from 'lineitem.parquet' group by l_orderkey having sum(l_quantity) > 300)

-- distinct
select count(*) as pairs from (select distinct l_partkey, l_suppkey from 'lineitem.parquet')

-- sort
select l_partkey, l_orderkey from 'lineitem.parquet' order by l_partkey, l_orderkey

-- top
select l_orderkey, l_extendedprice from 'lineitem.parquet' order by l_extendedprice desc, l_orderkey limit 100
