// Runs each script against a new Apache Kafka, and stores the responses in recordings/:
//   node test/oracle/record.ts [SCRIPT ...]
import { advertisedBy, writeAdvertised } from '../support/requests/advertised.ts'
import { scriptsNamed } from './scripts/index.ts'
import { apacheKafka, withApacheKafka } from './support/brokers.ts'
import { writeRecording } from './support/recordings.ts'

const names = process.argv.slice(2)
if (names.length === 0) await writeAdvertised(await withApacheKafka({}, advertisedBy))
for (const script of scriptsNamed(names)) {
  const exchanges = await apacheKafka(script)
  await writeRecording(script.name, exchanges)
  console.log(`${script.name}: ${exchanges.length} exchanges`)
}
