// Records samsa's responses to the requests that are marked as deviations, in deviations/:
//   node test/oracle/record-deviations.ts [SCRIPT ...]
// Check every changed response against docs/deviations.md before you commit it.

import { scriptsNamed } from './scripts/index.ts'
import { samsa } from './support/brokers.ts'
import { deviationsIn } from './support/deviations.ts'
import { writeDeviations } from './support/recordings.ts'

for (const script of scriptsNamed(process.argv.slice(2))) {
  const exchanges = deviationsIn(await samsa(script))
  await writeDeviations(script.name, exchanges)
  console.log(`${script.name}: ${exchanges.length} deviations`)
}
