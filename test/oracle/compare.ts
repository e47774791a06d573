// Runs the scripts against two brokers and prints the unexpected differences between their responses:
//   node test/oracle/compare.ts [ACTUAL [REFERENCE [SCRIPT ...]]]
// A broker is `samsa` or `apache-kafka` (a new one for each script), `recordings` (Apache Kafka's recorded
// responses), or the HOST:PORT of an empty broker. The default compares samsa with the recordings.

import { scriptsNamed } from './scripts/index.ts'
import { scriptRunnerOf } from './support/brokers.ts'
import { unexpectedDifferences } from './support/deviations.ts'
import { readDeviations } from './support/recordings.ts'

const [broker = 'samsa', referenceBroker = 'recordings', ...names] = process.argv.slice(2)
for (const script of scriptsNamed(names)) {
  const actual = await scriptRunnerOf(broker)(script)
  const reference = await scriptRunnerOf(referenceBroker)(script)
  const differences = unexpectedDifferences(actual, reference, await readDeviations(script.name))
  for (const { label, fields } of differences) {
    console.log(`${script.name} > ${label}`)
    for (const line of fields) console.log(`    ${line}`)
  }
  console.log(`# ${script.name}: ${differences.length} differences in ${actual.length} exchanges`)
  if (differences.length > 0) process.exitCode = 1
}
