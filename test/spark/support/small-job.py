"""A job with a shuffle, which loads the classes that most jobs need."""

from pyspark import SparkContext

SparkContext().parallelize([(1, 1)]).partitionBy(1).collect()
