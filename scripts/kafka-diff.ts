// npm run kafka-diff -- RELEASE
// Lists the APIs, schemas, errors, features and settings in which an Apache Kafka release, such as 4.4.0,
// differs from samsa. Exits with 1 if there are any. Requires a JDK and Maven.
import {
  installApacheKafka,
  missingForApacheKafka,
} from '../test/support/apache-kafka/apache-kafka.ts'
import { releaseDifferences } from '../test/support/apache-kafka/release-differences.ts'

const [release = '', ...rest] = process.argv.slice(2)
if (!/^\d+\.\d+\.\d+$/.test(release) || rest.length > 0) {
  console.error('Usage: npm run kafka-diff -- RELEASE, for example 4.4.0')
  process.exit(2)
}
process.env.SAMSA_TEST_KAFKA = release
const missing = missingForApacheKafka()
if (missing !== undefined) {
  console.error(`Apache Kafka needs ${missing}, which is not installed.`)
  process.exit(2)
}
installApacheKafka()
const differences = releaseDifferences()
for (const line of differences) console.log(line)
console.log(
  `${differences.length} differences (+ only in Kafka ${release}, - only in samsa, ~ changed)`,
)
process.exitCode = differences.length === 0 ? 0 : 1
