import { t } from '#tap'
import { seededRandom } from '../../../../src/env/random.ts'
import { saltedPassword } from '../../../../src/security/sasl/scram/formulas.ts'
import { parseScramArgument } from '../../../../src/security/sasl/scram/scram-argument.ts'

const random = seededRandom(7)
const parse = (text: string) => parseScramArgument(text, random)

t.test('creates the same credential as kafka-storage', async (t) => {
  const salt = Buffer.from('salt').toString('base64')
  const byPassword = parse(
    `SCRAM-SHA-512=[name=alice,password=secret,salt=${salt},iterations=5000]`,
  )
  t.match(byPassword, { type: 'UserScramCredentialRecord', data: { name: 'alice', mechanism: 2 } })
  const salted = await saltedPassword('SCRAM-SHA-512', 'secret', {
    salt: Buffer.from('salt'),
    iterations: 5000,
  })
  const settings = `saltedpassword=${salted.toString('base64')},salt=${salt},iterations=5000`
  t.strictSame(parse(`SCRAM-SHA-512=[name=alice,${settings}]`), byPassword)
  const quoted = `SCRAM-SHA-512=[name="alice",password="secret",salt="${salt}",iterations=5000]`
  t.strictSame(parse(quoted), byPassword)
})

t.test('rejects invalid arguments without revealing the password', async (t) => {
  const refused: [string, string][] = [
    ['alice:secret', 'Failed to find equals sign in SCRAM argument'],
    ['PLAIN=[name=alice,password=secret]', 'The add-scram mechanism PLAIN is not supported.'],
    ['SCRAM-SHA-256=name=alice', 'Expected configuration string to start with ['],
    ['SCRAM-SHA-256=[name=alice', 'Expected configuration string to end with ]'],
    ['SCRAM-SHA-256=[name=alice,password=a,secret]', 'No equals sign found in SCRAM component'],
    ['SCRAM-SHA-256=[password=secret]', "You must supply 'name' to add-scram"],
    [
      'SCRAM-SHA-256=[name=alice]',
      "You must supply one of 'password' or 'saltedpassword' to add-scram",
    ],
    [
      'SCRAM-SHA-256=[name=alice,saltedpassword=YCE=]',
      "You must supply 'salt' with 'saltedpassword' to add-scram",
    ],
    [
      'SCRAM-SHA-256=[name=alice,salt=YCE=,saltedpassword=!]',
      'Failed to decode given saltedPassword',
    ],
    [
      'SCRAM-SHA-256=[name=alice,password=secret,iterations=1]',
      "The 'iterations' value must be >= 4096 for add-scram using SCRAM_SHA_256",
    ],
    [
      'SCRAM-SHA-512=[name=alice,password=secret,iterations=99999]',
      "The 'iterations' value must be <= 16384 for add-scram using SCRAM_SHA_512",
    ],
    [
      'SCRAM-SHA-256=[name=alice,password=secret,other=1,a=2]',
      'Unknown SCRAM configurations: a, other',
    ],
  ]
  for (const [text, reason] of refused) t.throws(() => parse(text), { message: reason })
})
