// @tools jdk latest-kafka kafka
// @weight 2
// @timeout 900

import { t } from '#tap'
import { missingForApacheKafka } from '../support/apache-kafka/apache-kafka.ts'
import { ciOrSoak } from '../support/soak.ts'
import { scripts, scriptsNamed } from './scripts/index.ts'
import { assertSameResponses } from './support/assert-responses.ts'
import { apacheKafka, samsa } from './support/brokers.ts'
import { differencesOf } from './support/difference.ts'
import { expectWarningsOf } from './support/recording-tests.ts'
import { readDeviations, readRecording } from './support/recordings.ts'
import type { Script } from './support/script.ts'

const missing = missingForApacheKafka()
const MAX_ATTEMPTS = 3

/**
 * Runs a script against Apache Kafka, and returns its exchanges and their differences from the recording.
 * On a busy machine, coordinators learn of new topics late and sessions expire, so a run that differs is
 * retried.
 */
async function runOnApacheKafka(script: Script) {
  const recording = await readRecording(script.name)
  for (let attempt = 1; ; attempt++) {
    const exchanges = await apacheKafka(script)
    const changed = differencesOf(recording, exchanges).filter(({ fields }) => fields.length > 0)
    if (changed.length === 0 || attempt === MAX_ATTEMPTS) return { exchanges, changed }
  }
}

// Each script starts its own Apache Kafka. recordings.test.ts runs all of them against samsa.
const selected = ciOrSoak(scriptsNamed(['api-versions', 'produce', 'transactions']), scripts)

for (const script of selected) {
  t.test(script.name, { skip: missing && `needs ${missing}` }, async (t) => {
    const { exchanges, changed } = await runOnApacheKafka(script)
    expectWarningsOf(t, script)
    assertSameResponses(t, await samsa(script), exchanges, await readDeviations(script.name))
    t.strictSame(changed, [], 'the recording is up to date (record.ts regenerates it)')
  })
}
