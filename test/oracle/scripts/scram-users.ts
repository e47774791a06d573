import { ApiKey } from '../../../src/protocol/api-keys.ts'
import type { Body, Session } from '../../support/requests/session.ts'
import { type Script, versionsOf } from '../support/script.ts'

const SHA_256 = 1
const SHA_512 = 2

const upsertion = (name: string, more: object = {}) => ({
  name,
  mechanism: SHA_256,
  iterations: 4096,
  salt: Buffer.from('a grain of salt'),
  saltedPassword: Buffer.alloc(32, 7),
  ...more,
})

const deletion = (name: string, mechanism = SHA_256) => ({ name, mechanism })

/** Setting, describing and deleting SCRAM credentials (KIP-554). */
export const scramUsers: Script = {
  name: 'scram-users',
  async run(t) {
    await describe(t, 'no users exist', null)
    await describe(t, 'no users requested', [])
    await describe(t, 'an unknown user [RESOURCE_NOT_FOUND]', ['alice'])
    await alter(t, 'nothing', {})
    await invalidUpsertions(t)
    await alter(t, 'three users', {
      upsertions: ['alice', 'bob', 'carol'].map((it) => upsertion(it)),
    })
    await awaitCredential(t, 'carol', 4096)
    await describe(t, 'three', null)
    const sha512 = { mechanism: SHA_512, iterations: 16_384, saltedPassword: Buffer.alloc(64, 9) }
    await alter(t, 'another mechanism', { upsertions: [upsertion('alice', sha512)] })
    await alter(t, 'other iterations', { upsertions: [upsertion('bob', { iterations: 8192 })] })
    await awaitCredential(t, 'bob', 8192)
    await describe(t, 'all', null, true)
    await describe(t, 'an empty list', [], true)
    await describe(
      t,
      'known and unknown users [RESOURCE_NOT_FOUND]',
      ['bob', 'dave', 'alice'],
      true,
    )
    await describe(t, 'a duplicate name [DUPLICATE_RESOURCE]', ['alice', 'bob', 'alice'])
    await removals(t)
    await awaitCredential(t, 'bob', 5000)
    await describe(t, 'remaining users', null, true)
  },
}

async function invalidUpsertions(t: Session): Promise<void> {
  const bad: readonly [string, object][] = [
    ['too few iterations [UNACCEPTABLE_CREDENTIAL]', upsertion('alice', { iterations: 4095 })],
    ['too many iterations [UNACCEPTABLE_CREDENTIAL]', upsertion('alice', { iterations: 16_385 })],
    ['no name [UNACCEPTABLE_CREDENTIAL]', upsertion('')],
    ['no name, no such mechanism [UNACCEPTABLE_CREDENTIAL]', upsertion('', { mechanism: 9 })],
    ['the unknown mechanism [UNSUPPORTED_SASL_MECHANISM]', upsertion('alice', { mechanism: 0 })],
    [
      'no such mechanism [UNSUPPORTED_SASL_MECHANISM]',
      upsertion('alice', { mechanism: 3, iterations: 1 }),
    ],
    ['no salted password [ANY_ERROR]', upsertion('alice', { saltedPassword: Buffer.alloc(0) })],
  ]
  for (const [label, each] of bad) await alter(t, label, { upsertions: [each] })
  await alter(t, 'one valid and two invalid updates [UNACCEPTABLE_CREDENTIAL]', {
    upsertions: [upsertion('zoe'), upsertion('yann', { iterations: 1 }), upsertion('')],
  })
  await alter(t, 'one user twice [DUPLICATE_RESOURCE]', {
    upsertions: [upsertion('xavi'), upsertion('xavi')],
  })
  await alter(t, 'one user three times [DUPLICATE_RESOURCE]', {
    upsertions: [upsertion('xavi'), upsertion('xavi', { mechanism: SHA_512 }), upsertion('xavi')],
  })
  await alter(t, 'bad first, then good [UNACCEPTABLE_CREDENTIAL]', {
    upsertions: [upsertion('xavi', { iterations: 1 }), upsertion('xavi')],
  })
}

async function removals(t: Session): Promise<void> {
  await alter(t, 'delete an unknown user [RESOURCE_NOT_FOUND]', { deletions: [deletion('dave')] })
  await alter(t, 'delete another mechanism [RESOURCE_NOT_FOUND]', {
    deletions: [deletion('bob', SHA_512)],
  })
  await alter(t, 'delete an empty name [UNACCEPTABLE_CREDENTIAL]', { deletions: [deletion('')] })
  await alter(t, 'delete an unknown mechanism [UNSUPPORTED_SASL_MECHANISM]', {
    deletions: [deletion('bob', 7)],
  })
  await alter(t, 'a duplicate name [DUPLICATE_RESOURCE]', {
    deletions: [deletion('bob'), deletion('bob')],
  })
  await alter(t, 'delete and upsert one user [DUPLICATE_RESOURCE]', {
    deletions: [deletion('bob')],
    upsertions: [upsertion('bob')],
  })
  await alter(
    t,
    'deletions, upsertions and invalid entries [RESOURCE_NOT_FOUND and UNACCEPTABLE_CREDENTIAL]',
    {
      deletions: [deletion('zoe'), deletion('carol'), deletion('dave')],
      upsertions: [upsertion('erin'), upsertion('bob', { iterations: 5000 }), upsertion('')],
    },
  )
}

function alter(t: Session, label: string, changes: object) {
  const [version] = versionsOf(ApiKey.AlterUserScramCredentials)
  const body = { deletions: [], upsertions: [], ...changes }
  return t.request(label, ApiKey.AlterUserScramCredentials, version!, body)
}

/** Waits until the broker reports a credential. Apache Kafka applies changes after it responds. */
async function awaitCredential(t: Session, user: string, iterations: number): Promise<void> {
  const until = ({ results }: Body): boolean =>
    results[0].credentialInfos.some((each: Body) => each.iterations === iterations)
  const body = { users: [{ name: user }] }
  await t.requestUnrecorded(ApiKey.DescribeUserScramCredentials, 0, body, { until })
}

/** @param unordered whether a user has several mechanisms, whose order is unspecified */
function describe(t: Session, label: string, users: readonly string[] | null, unordered = false) {
  const [version] = versionsOf(ApiKey.DescribeUserScramCredentials)
  const body = { users: users?.map((name) => ({ name })) ?? null }
  return t.request(label, ApiKey.DescribeUserScramCredentials, version!, body, { unordered })
}
