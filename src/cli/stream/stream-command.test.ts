import { expect, test } from "vitest";
import { FakeProcess } from "../../../test/support/fake-process.ts";
import { main } from "../main.ts";
import { fromHadoop } from "./hadoop-words.ts";

test("fromHadoop: splits a command as Hadoop does, and leaves nothing to the shell", () => {
  expect(fromHadoop(["-mapper", `awk '{print $1}' "a b"c | x*`])).toEqual([
    "--mapper",
    "awk '{print $1}' 'a b' c '|' 'x*'",
  ]);
});

test("fromHadoop: reads lists of inputs, and runs a program of -file from the task's folder", () => {
  const words =
    "-file /home/m.py -mapper /home/m.py -input a,file:///b/{c,d} e -output o -q -- -input";
  expect(fromHadoop(words.split(" ")).join(" ")).toBe(
    "-D mapreduce.job.cache.files=/home/m.py --mapper m.py a /b/{c,d} e --output o -q -- -input",
  );
});

test.each([
  ["-archives a.jar", "-archives is not supported"],
  [
    "-inputformat org.apache.hadoop.mapred.lib.NLineInputFormat",
    "NLineInputFormat is not supported",
  ],
  ["-partitioner com.example.Mine", "com.example.Mine is not supported"],
  ["-io typedbytes", "typedbytes is not supported"],
  ["-reducer com.example.Reducer", "is a Java class"],
  ["-D textinputformat.record.delimiter=;", "textinputformat.record.delimiter is not supported"],
  ["-D mapred.output.compress=true", "only with gzip"],
  ["-D mapreduce.job.reduces=many", 'not "many"'],
  ["--order -k2g", 'not "-k2g"'],
  ["-cmdenv", "-cmdenv takes a value"],
])("sheaf stream: refuses %s", async (words, message) => {
  const process = new FakeProcess();
  const call = `stream -input in -output out -mapper cat ${words}`.split(" ");
  expect(await main(call, process)).toBe(2);
  expect(process.errorText).toContain(message);
});
