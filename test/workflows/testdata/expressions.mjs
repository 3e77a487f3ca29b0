// Evaluates workflow expressions with GitHub's library, whose directory is the argument. It answers each line of JSON with one.
import { createInterface } from "node:readline";
import { pathToFileURL } from "node:url";

const { Evaluator, Lexer, Parser, data } = await import(pathToFileURL(`${process.argv[2]}/dist/index.js`));
const convert = (value) => JSON.parse(JSON.stringify(value), data.reviver);

// status has the result of each status function, and is null where an expression may call none.
function evaluate({ expression, contexts, status }) {
  const functions = Object.entries(status ?? {}).map(([name, result]) => ({ name, minArgs: 0, maxArgs: 0, call: () => convert(result) }));
  const tree = new Parser(new Lexer(expression).lex().tokens, Object.keys(contexts), functions).parse();
  const value = new Evaluator(tree, convert(contexts), new Map(functions.map((f) => [f.name, f]))).evaluate();
  return { value, text: value.coerceString() };
}

for await (const line of createInterface({ input: process.stdin })) {
  try {
    console.log(JSON.stringify(evaluate(JSON.parse(line)), data.replacer));
  } catch (error) {
    console.log(JSON.stringify({ error: error.message }));
  }
}
