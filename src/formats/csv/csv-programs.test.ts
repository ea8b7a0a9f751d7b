/** Tests the same table as programs save it. The samples are ours, in the way of each program. */

import { expect, test } from "vitest";
import { readCsv } from "../../../test/support/csv-rows.ts";

const COLUMNS = {
  id: "int",
  name: "string",
  price: "number",
  day: "date",
  paid: "boolean",
  note: "string?",
};

const ROWS = [
  {
    id: 1,
    name: "Müller, Anna",
    price: 1234.5,
    day: new Date("2024-01-31"),
    paid: true,
    note: 'a "b"',
  },
  { id: 2, name: "Bernd", price: -0.5, day: new Date("2024-02-01"), paid: false, note: undefined },
];

const latin1 = (text: string): Buffer => Buffer.from(text, "latin1");
const utf16 = (text: string): Buffer => Buffer.from(text, "utf16le");

test.each([
  [
    "Excel, in German",
    latin1(
      'ID;Name;Price;Day;Paid;Note\r\n1;Müller, Anna;1.234,50;31.01.2024;WAHR;"a ""b"""\r\n2;Bernd;-0,50;01.02.2024;FALSCH;\r\n',
    ),
  ],
  [
    "Excel, in the United States, as UTF-8",
    '\uFEFFID,Name,Price,Day,Paid,Note\r\n1,"Müller, Anna","1,234.50",1/31/2024,TRUE,"a ""b"""\r\n2,Bernd,(0.50),2/1/2024,FALSE,\r\n',
  ],
  [
    "Excel, as Unicode text",
    utf16(
      '\uFEFFID\tName\tPrice\tDay\tPaid\tNote\r\n1\t"Müller, Anna"\t1234.5\t1/31/2024\tTRUE\t"a ""b"""\r\n2\tBernd\t-0.5\t2/1/2024\tFALSE\t\r\n',
    ),
  ],
  [
    "LibreOffice, with all texts in quotes",
    '"id";"name";"price";"day";"paid";"note"\n1;"Müller, Anna";1234,5;2024-01-31;WAHR;"a ""b"""\n2;"Bernd";-0,5;2024-02-01;FALSCH;\n',
  ],
  [
    "Google Sheets, in German",
    'ID,Name,Price,Day,Paid,Note\r\n1,"Müller, Anna","1234,5",31.01.2024,WAHR,"a ""b"""\r\n2,Bernd,"-0,5",01.02.2024,FALSCH,',
  ],
  [
    "SAP",
    'Orders\t\t\t\t\t\n\t\t\t\t\t\nID\tName\tPrice\tDay\tPaid\tNote\n1\tMüller, Anna\t1.234,50\t31.01.2024\t1\ta "b"\n2\tBernd\t0,50-\t01.02.2024\t0\t\n',
  ],
  [
    "SQL Server Management Studio",
    '\uFEFFid,name,price,day,paid,note\r\n1,"Müller, Anna",1234.50,2024-01-31 00:00:00.000,1,"a ""b"""\r\n2,Bernd,-.50,2024-02-01 00:00:00.000,0,NULL\r\n',
  ],
  [
    "pandas",
    ',id,name,price,day,paid,note\n0,1,"Müller, Anna",1234.5,2024-01-31,True,"a ""b"""\n1,2,Bernd,-0.5,2024-02-01,False,\n',
  ],
  [
    "R",
    '"","id","name","price","day","paid","note"\n"1",1,"Müller, Anna",1234.5,2024-01-31,TRUE,"a ""b"""\n"2",2,"Bernd",-0.5,2024-02-01,FALSE,NA\n',
  ],
  [
    "PostgreSQL",
    'id,name,price,day,paid,note\n1,"Müller, Anna",1234.50,2024-01-31,t,"a ""b"""\n2,Bernd,-0.50,2024-02-01,f,\n',
  ],
  [
    "MySQL",
    '"id","name","price","day","paid","note"\n"1","Müller, Anna","1234.50","2024-01-31","1","a \\"b\\""\n"2","Bernd","-0.50","2024-02-01","0",\\N\n',
  ],
])("csv() reads a table of %s", async (_name, content) => {
  expect(await readCsv(content, { columns: COLUMNS })).toMatchObject({ rows: ROWS, errors: [] });
});

test("csv() reads a list of SAP, with lines around the table", async () => {
  const line = "-".repeat(33);
  const rows = ["|Anna   |31.01.2024|   1.234,50 |", "|Bernd  |01.02.2024|       5,00-|"];
  const header = "|Kunde  |Buch.dat. |      Betrag|";
  const list = ["31.01.2024   List   1", line, header, line, ...rows, ...rows, line];
  const columns = { kunde: "string", "Buch.dat.": "date", betrag: "number" };
  const values = [
    { kunde: "Anna", "Buch.dat.": new Date("2024-01-31"), betrag: 1234.5 },
    { kunde: "Bernd", "Buch.dat.": new Date("2024-02-01"), betrag: -5 },
  ];
  expect(await readCsv(`${list.join("\r\n")}\r\n`, { columns })).toMatchObject({
    rows: [...values, ...values],
    errors: [],
  });
});
