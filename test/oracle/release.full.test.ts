// @tools jdk latest-kafka kafka
// @weight 2
// @timeout 900

import { t } from '#tap'
import {
  missingForApacheKafka,
  RELEASES,
  useApacheKafka,
} from '../support/apache-kafka/apache-kafka.ts'
import { releaseDifferences } from '../support/apache-kafka/release-differences.ts'

const missing = missingForApacheKafka()
const skip = missing && `needs ${missing}`

t.test("schemas, errors, features and settings are the latest release's", { skip }, async (t) => {
  useApacheKafka(t, RELEASES.latest)
  t.strictSame(releaseDifferences(), [])
})

t.test('the differences from the previous release are found', { skip }, async (t) => {
  useApacheKafka(t, RELEASES.previous)
  const differences = releaseDifferences()
  for (const start of [
    '- API UnregisterController: key 94',
    '~ schema ApiVersionsRequest: versions 0-5, flexible 3-5 -> versions 0-4',
    '- schema ApiVersionsRequest/clusterId: string in 5+, nullable in 5+',
    '- error CONTROLLER_ID_NOT_REGISTERED: 136',
    '- feature share.version=2: default from 4.4-IV0',
    '- topic setting max.decompressed.message.bytes: INT',
  ]) {
    t.ok(
      differences.some((line) => line.startsWith(start)),
      start,
    )
  }
})
