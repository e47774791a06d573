// Prints a broker's responses to the scripts, one JSON line per exchange:
//   node test/oracle/print.ts HOST:PORT [SCRIPT ...]

import { scriptsNamed } from './scripts/index.ts'
import { runScript } from './support/run-script.ts'

const [bootstrap = '127.0.0.1:9092', ...names] = process.argv.slice(2)
for (const script of scriptsNamed(names)) {
  await runScript(script, bootstrap, (exchange) => {
    process.stdout.write(`${JSON.stringify({ script: script.name, ...exchange })}\n`)
  })
}
