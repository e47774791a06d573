// @timeout 900

import { t } from '#tap'
import { ApiKey, apiName } from '../../src/protocol/api-keys.ts'
import { apis } from '../../src/protocol/apis.ts'
import { bootstrapFor } from '../support/bootstrap.ts'
import { advertisedBy, readAdvertised } from '../support/requests/advertised.ts'
import { authorization } from './scripts/authorization.ts'
import { scripts } from './scripts/index.ts'
import { isSlow, testAgainstRecording } from './support/recording-tests.ts'
import { readRecording } from './support/recordings.ts'
import { versionsOf } from './support/script.ts'

for (const script of scripts.filter((script) => !isSlow(script))) testAgainstRecording(t, script)

t.test('the advertised APIs and versions match Apache Kafka', async (t) => {
  t.strictSame(await advertisedBy(await bootstrapFor(t)), await readAdvertised())
})

t.test('every advertised version is requested', async (t) => {
  const recorded = await Promise.all(scripts.map((script) => readRecording(script.name)))
  const requested = new Set(recorded.flat().map(({ label }) => /[A-Z]\w+ v\d+$/.exec(label)?.[0]))
  for (const { apiKey } of await advertisedBy(await bootstrapFor(t))) {
    const name = apis.get(apiKey)?.name ?? `${apiKey}`
    const missing = versionsOf(apiKey).filter((version) => !requested.has(`${name} v${version}`))
    t.strictSame(missing, [], name)
  }
  t.ok(requested.has(`${apis.get(ApiKey.ApiVersions)?.name} v99`))
})

/** The APIs that need no ACL. */
const OPEN: ReadonlySet<string> = new Set(['ApiVersions', 'SaslHandshake', 'SaslAuthenticate'])

t.test('every API that needs an ACL is requested with and without it', async (t) => {
  const recorded = await readRecording(authorization.name)
  const requested = new Set(recorded.map(({ label }) => /(\w+) v\d+$/.exec(label)?.[1]))
  const served = (await advertisedBy(await bootstrapFor(t))).map(({ apiKey }) => apiName(apiKey)!)
  t.strictSame(
    served.filter((name) => !requested.has(name) && !OPEN.has(name)),
    [],
  )
})
