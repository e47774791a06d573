import t from 'tap'
import { missingForApacheKafka } from '../support/apache-kafka/apache-kafka.js'
import { ciOrSoak } from '../support/soak.js'
import { assertSameResponses } from './assert-responses.js'
import { apacheKafka, samsa } from './brokers.js'
import { differencesOf } from './difference.js'
import { readDeviations, readRecording } from './recordings.js'
import type { Script } from './script.js'
import { scripts, scriptsNamed } from './scripts/index.js'

const missing = missingForApacheKafka()
const MAX_CONVERSATIONS = 3

/**
 * What Apache Kafka answers, and how that differs from the recording. On a busy machine its coordinators hear
 * late of a topic that it has just made, and sessions end, so a difference has to show each time.
 */
async function askApacheKafka(script: Script) {
  const recording = await readRecording(script.name)
  for (let session = 1; ; session++) {
    const answers = await apacheKafka(script)
    const changed = differencesOf(recording, answers).filter(({ fields }) => fields.length > 0)
    if (changed.length === 0 || session === MAX_CONVERSATIONS) return { answers, changed }
  }
}

// Each script starts its own Apache Kafka. recordings.test.ts runs all of them against samsa.
const selected = ciOrSoak(scriptsNamed(['api-versions', 'produce', 'transactions']), scripts)

for (const script of selected) {
  t.test(script.name, { skip: missing && `needs ${missing}` }, async (t) => {
    const { answers, changed } = await askApacheKafka(script)
    assertSameResponses(t, await samsa(script), answers, await readDeviations(script.name))
    t.strictSame(changed, [], 'its recording still holds (record.ts makes it anew)')
  })
}
