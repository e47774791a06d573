import { pbkdf2Sync } from 'node:crypto'
import { t } from '#tap'
import { ErrorCode } from '../../../src/protocol/errors.ts'
import { assertMatch } from '../../support/assert-match.ts'
import { Cluster } from './cluster.ts'

const SHA_256 = 1
const SHA_512 = 2

const SALT = Buffer.from('W22ZaJ0SNY7soEsUEjb6gQ==', 'base64')

/** The password and the salt of RFC 7677's example. */
const upsertion = (name: string, more: object = {}) => ({
  name,
  mechanism: SHA_256,
  iterations: 4096,
  salt: SALT,
  saltedPassword: pbkdf2Sync('pencil', SALT, 4096, 32, 'sha256'),
  ...more,
})

function alter(cluster: Cluster, upsertions: object[], deletions: object[] = []) {
  return cluster.request('AlterUserScramCredentials', { upsertions, deletions })
}

t.test('the log stores the derived SCRAM keys, not the password', async (t) => {
  const cluster = new Cluster()
  const { records } = alter(cluster, [upsertion('alice')])
  const data = {
    name: 'alice',
    mechanism: SHA_256,
    salt: SALT,
    iterations: 4096,
    storedKey: Buffer.from('WG5d8oPm3OtcPnkdi4Uo7BkeZkBFzpcXkuLmtbsT4qY=', 'base64'),
    serverKey: Buffer.from('wfPLwcE6nTWhTAmQ7tl2KeoiWGPlZqQxSrmfPwDl2dU=', 'base64'),
  }
  t.strictSame(records, [{ type: 'UserScramCredentialRecord', version: 0, data }])
})

t.test('a user can be altered only once per request, regardless of mechanism', async (t) => {
  const cluster = new Cluster()
  alter(cluster, [upsertion('bob')])
  const { response, records } = alter(
    cluster,
    [upsertion('bob', { mechanism: SHA_512 }), upsertion('carol')],
    [{ name: 'bob', mechanism: SHA_256 }],
  )
  assertMatch(t, response.results, [
    { user: 'carol', errorCode: ErrorCode.NONE, errorMessage: null },
    { user: 'bob', errorCode: ErrorCode.DUPLICATE_RESOURCE },
  ])
  t.equal(records.length, 1)
  t.ok(cluster.state.security.scramCredentials.has('1:bob'))
})

t.test('SCRAM credentials require metadata.version 3.5', async (t) => {
  const cluster = new Cluster()
  const data = { name: 'metadata.version', featureLevel: 10 }
  cluster.apply([{ type: 'FeatureLevelRecord', version: 0, data }])
  const { response, records } = alter(cluster, [upsertion('alice')])
  const { results } = response
  assertMatch(t, results, [{ user: 'alice', errorCode: ErrorCode.UNSUPPORTED_VERSION }])
  t.strictSame(records, [])
})
