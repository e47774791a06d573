// Prints a file for test/golden/kafka-3, from a new single-node Apache Kafka with the node id 1:
//   node test/oracle/record-release.ts HOST:PORT
import { releaseView } from '../support/release-view.ts'

console.log(JSON.stringify(await releaseView(process.argv[2]!), null, 2))
