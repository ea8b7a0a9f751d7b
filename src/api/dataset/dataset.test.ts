import { describe, expect, expectTypeOf, test } from "vitest";
import { csv } from "../../formats/csv/csv.ts";
import { testDataset } from "../../testing.ts";
import { from, resource } from "./from.ts";
import { outputs } from "./write.ts";

const orders = from(
  csv({ columns: { id: "int", customer: "string", amount: "number", note: "string?" } }),
);
const customers = from(csv({ columns: { id: "int", name: "string" } }), { name: "customers" });
const input = [
  { id: 1, customer: "a", amount: 2, note: undefined },
  { id: 2, customer: "a", amount: 3, note: "late" },
];

describe("the types of datasets", () => {
  test("carry the fields through every call", async () => {
    const totals = orders
      .leftJoin(customers, "id", "id")
      .groupBy(([, customer]) => ({ name: customer?.name }))
      .aggregate((of) => ({
        mean: of.average(([order]) => order.amount),
        note: of.max(([order]) => order.note),
      }))
      .sortBy("name");
    const { output } = await testDataset(totals, {
      input,
      inputs: { customers: [{ id: 2, name: "B" }] },
    });
    expectTypeOf(output).toEqualTypeOf<
      { name: string | undefined; mean: number; note: string | undefined }[]
    >();
    expect(output).toEqual([
      { name: "B", mean: 3, note: "late" },
      { name: undefined, mean: 2, note: undefined },
    ]);
  });

  test("give a fold the type of its state, unless it has a finish", async () => {
    const add = (sum: number, amount: number) => sum + amount;
    const sums = orders.aggregate((of) => ({
      sum: of.fold("amount", { start: () => 0, add, merge: add }),
      text: of.fold("amount", { start: () => 0, add, merge: add, finish: String }),
    }));
    const { output } = await testDataset(sums, { input });
    expectTypeOf(output).toEqualTypeOf<{ sum: number; text: string }[]>();
    expect(output).toEqual([{ sum: 5, text: "5" }]);
  });

  test("take a function of the record beside a fold that is defined elsewhere", async () => {
    const longest = {
      start: () => 0,
      add: (n: number, it: string) => Math.max(n, it.length),
      merge: Math.max,
    };
    const names = from([{ name: "abc" }]).aggregate((of) => ({
      n: of.fold((it) => it.name, longest),
    }));
    const { output } = await testDataset(names);
    expectTypeOf(output).toEqualTypeOf<{ n: number }[]>();
    expect(output).toEqual([{ n: 3 }]);
  });

  test("accept any truthy value from a predicate", async () => {
    const sales = from([{ code: "a", at: new Date(0) }, { code: "" }, { code: "b" }])
      .filter((it) => it.code)
      .aggregate((of) => ({ all: of.count(), dated: of.count((it) => it.at) }));
    expect((await testDataset(sales)).output).toEqual([{ all: 2, dated: 1 }]);
  });

  test("refuse mistakes, and so does a run where it can know", async () => {
    // @ts-expect-error There is no such field.
    await expect(testDataset(orders.groupBy("costumer").count())).rejects.toThrow(
      "Did you mean 'customer'?",
    );
    // @ts-expect-error A text has no sum.
    const sums = orders.aggregate((of) => ({ total: of.sum("customer") }));
    await expect(testDataset(sums, { input })).rejects.toThrow(
      "of.sum() takes numbers, and got 'a'",
    );
    // @ts-expect-error The field is gone after the aggregate.
    await expect(testDataset(orders.groupBy("customer").count().sortBy("amount"))).rejects.toThrow(
      "There is no field 'amount'.",
    );
    // @ts-expect-error A text never equals a number.
    orders.join(customers, "customer", "id");
    // @ts-expect-error A left join may find nobody.
    orders.leftJoin(customers, "id", "id").map(([, customer]) => customer.name);
    // @ts-expect-error `using` has not named it.
    orders.map((order, { names }) => names.get(order.id));
    // @ts-expect-error A promise is always truthy.
    orders.filter(async () => false);
    // @ts-expect-error A round must give what it gets.
    orders.repeat((before) => before.select("id"), { times: 2 });
  });
});

describe("the methods of datasets", () => {
  const untyped = orders as unknown as Record<string, (...given: unknown[]) => unknown>;
  test.each([
    ["join", [customers, "id"], "takes a key for each side"],
    ["join", [[1], "id", "id"], "such as from([...])"],
    ["concat", [orders.groupBy("id")], "groupBy() alone does not return one"],
    ["using", [{ customers }], "Add .asArray() or .asMap() to 'customers'"],
    ["aggregate", [(of: { count(): unknown }) => of.count()], "an object of measures"],
    ["aggregate", [() => ({ half: 0.5 })], "add a map() after it"],
    ["sortBy", [{ ascending: "id" }], "{ descending: "],
    ["take", [10, 20], "takes one argument, so it cannot use 20"],
    ["filter", [Boolean, Boolean], "takes one argument"],
    ["asMap", ["id", "note"], "takes one argument"],
    ["join", [customers, "id", "id", "left"], "takes options such as"],
    ["sortBy", [{ descending: "id", nulls: "first" }], 'no option "nulls"'],
    ["mapAsync", [Boolean, {}, 4], "at most 2 arguments"],
    ["take", [-1], "0 or more"],
    ["repeat", [() => undefined, { times: 1 }], "a function that returns a dataset"],
  ])("%s says what it takes", (method, given, message) => {
    expect(() => untyped[method]!(...given)).toThrow(message);
  });
});

describe("testDataset", () => {
  test("gives each output and the counters, and closes resources", async () => {
    const closed: number[] = [];
    const limit = resource(
      async () => 2,
      (value) => closed.push(value),
    );
    const large = orders.using({ limit }).filter(({ amount }, { limit, count }) => {
      count("seen");
      return amount > limit;
    });
    const result = await testDataset(
      outputs({ ids: large.select("id"), all: large.write({ format: "csv" }) }),
      { input },
    );
    expect(result).toEqual({
      output: [],
      outputs: { ids: [{ id: 2 }], all: [input[1]] },
      counters: { seen: 2 },
    });
    expect(closed).toEqual([2]);
  });

  test("gives `input` to one input only", async () => {
    const table = from(csv(), { path: "table.csv" });
    const both = from(csv()).concat(table);
    await expect(testDataset(both, { input })).rejects.toThrow('inputs: { "table.csv": [...] }');
    await expect(testDataset(from([1]), { input })).rejects.toThrow("has all its records");
    expect((await testDataset(table, { input })).output).toEqual(input);
    expect((await testDataset(both, { input, inputs: { "table.csv": [] } })).output).toEqual(input);
  });

  test("names the inputs that it needs", async () => {
    await expect(testDataset(customers)).rejects.toThrow("add inputs: { customers: [...] }");
    await expect(testDataset(customers, { inputs: { customer: [] } })).rejects.toThrow(
      'Did you mean "customers"?',
    );
  });
});
