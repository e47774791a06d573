// @tools go confluent-kafka kcat
// @timeout 600

// Causes the problem of every rule, applies its remedy, and expects the problem to end.

import { t } from '#tap'
import type { Problem } from '../../../src/tools/diagnostics/diagnosis/report/problems.ts'
import { RULES } from '../../../src/tools/diagnostics/diagnosis/rules/rules.ts'
import { temporaryDirectory } from '../../support/teardown.ts'
import { CLUSTER_CASES } from './cluster-cases.ts'
import { CONNECTION_CASES } from './connection-cases.ts'
import { CONSUMER_CASES } from './consumer-cases.ts'
import { begin, commitAs, PRODUCER_CASES } from './producer-cases.ts'
import { REGISTRY_CASES } from './registry-cases.ts'
import { type Cases, Stage } from './stage.ts'

const CASES: Cases = {
  ...CLUSTER_CASES,
  ...CONNECTION_CASES,
  ...PRODUCER_CASES,
  ...CONSUMER_CASES,
  ...REGISTRY_CASES,
}
/** The connection fails before it sends a client id, so these problems only expire. */
const ANONYMOUS = ['invalid-request', 'tls-handshake-failed', 'tls-not-enabled', 'tls-required']
/** Only its own client id distinguishes the corrected client from another application. */
const NEEDS_CLIENT_ID = [
  'authentication-failed',
  'invalid-topic',
  'missing-topic',
  'producer-fenced',
  'sasl-mechanism',
  'sasl-not-enabled',
  'sasl-required',
  'unsupported-version',
]

/** Lost records stay lost, so their problem only expires. */
async function requireNoFurtherLoss(stage: Stage, { rule, remedy }: Problem): Promise<void> {
  stage.t.match(remedy, /ends 10 minutes after/)
  stage.t.match((await stage.find(rule)).findings[0]!.text, /discarded 1 record for/)
}

process.env.XDG_STATE_HOME = temporaryDirectory(t)
t.jobs = 4

t.test('every problem rule has a case', async (t) => {
  const problems = Object.entries(RULES).filter(([, { tone }]) => tone !== 'info')
  t.strictSame(Object.keys(CASES).sort(), problems.map(([rule]) => rule).sort())
})

for (const [rule, cases] of Object.entries(CASES)) {
  const variants = typeof cases === 'function' ? { 'its remedy': cases } : cases
  for (const [variant, cause] of Object.entries(variants)) {
    const isAnonymous = ANONYMOUS.includes(rule)
    t.test(`${rule} ${isAnonymous ? 'states its expiry' : 'ends'} after ${variant}`, async (t) => {
      const stage = new Stage(t)
      if (NEEDS_CLIENT_ID.includes(rule)) stage.clientId = 'shop'
      const applyRemedy = await cause(stage)
      const problem = await stage.find(rule)
      t.notMatch(problem.remedy, /undefined|\b(GROUP|TOPIC|USER)\b/)
      await applyRemedy(problem)
      if (isAnonymous) t.match((await stage.find(rule)).findings[0]!.text, /ends 10 minutes after/)
      else if (rule === 'discarded-write') await requireNoFurtherLoss(stage, problem)
      else if (rule === 'repeated-partition') t.match(problem.remedy, /ends 10 minutes after/)
      else await stage.recovered()
    })
  }
}

t.test('producer-fenced remains after a restart that fences the other instance', async (t) => {
  const stage = new Stage(t)
  await stage.start()
  const older = await stage.producer({ transactionalId: 'shop' })
  const transaction = await begin(older)
  await commitAs(stage, 'shop')
  await t.rejects(transaction.commit())
  await older.disconnect()
  await commitAs(stage, 'shop')
  t.match((await stage.find('producer-fenced')).findings[0]!.text, /ends 10 minutes after/)
})
