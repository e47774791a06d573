// @tools kcat

// Gives the same properties file to kcat and to samsa.

import { generateKeyPairSync } from 'node:crypto'
import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Test, t } from '#tap'
import { type RunningBroker, startBroker } from '../../../src/index.ts'
import { commandLine } from '../../support/command-line.ts'
import { run } from '../../support/run.ts'
import { temporaryDirectory } from '../../support/teardown.ts'

const directory = temporaryDirectory(t)
const path = (name: string): string => join(directory, name)

async function openssl(command: string): Promise<void> {
  const { code, stderr } = await run('openssl', command.split(' '), { cwd: directory })
  if (code !== 0) throw new Error(`openssl ${command}: ${stderr}`)
}

const REQUEST = 'req -x509 -days 2'
await openssl(`${REQUEST} -newkey rsa:2048 -nodes -keyout users.key -out users.pem -subj /CN=users`)
await openssl('genrsa -traditional -out rsa.key 2048')
await openssl('ecparam -name prime256v1 -genkey -out ec.key')
for (const name of ['rsa', 'ec'])
  await openssl(
    `${REQUEST} -key ${name}.key -out ${name}.pem -subj /CN=a -CA users.pem -CAkey users.key`,
  )
await openssl('rsa -traditional -aes256 -in rsa.key -out encrypted.key -passout pass:opensesame')
await openssl('pkcs8 -topk8 -in rsa.key -out pkcs8.key -passout pass:opensesame')
await openssl('pkcs12 -export -in rsa.pem -inkey rsa.key -out rsa.p12 -passout pass:opensesame')

await openssl(
  `${REQUEST} -newkey rsa:2048 -nodes -keyout broker.key -out broker.pem -subj /CN=broker -addext subjectAltName=DNS:localhost,IP:127.0.0.1 -CA users.pem -CAkey users.key`,
)
writeFileSync(path('index.txt'), '')
writeFileSync(
  path('ca.cnf'),
  '[ca]\ndefault_ca=own\n[own]\ndatabase=index.txt\ndefault_md=sha256\n',
)
const AS_CA = 'ca -config ca.cnf -cert users.pem -keyfile users.key -crldays 2'
await openssl(`${AS_CA} -gencrl -out empty.crl`)
await openssl(`${AS_CA} -revoke broker.pem`)
await openssl(`${AS_CA} -gencrl -out revoked.crl`)

const broker = await startBroker({
  tls: { clientCertificates: 'required' },
  config: {
    'ssl.keystore.key': readFileSync(path('broker.key'), 'utf8'),
    'ssl.keystore.certificate.chain': readFileSync(path('broker.pem'), 'utf8'),
    'ssl.truststore.certificates': readFileSync(path('users.pem'), 'utf8'),
  },
})
t.teardown(() => broker.close())
copyFileSync(path('users.pem'), path('ca.pem'))
mkdirSync(path('hashed'))
copyFileSync(path('ca.pem'), path('hashed/ca.pem'))
await openssl('rehash hashed')

const CA = `ssl.ca.location=${path('ca.pem')}`
const identity = (key: string, certificate = 'rsa.pem'): string[] => [
  `ssl.key.location=${path(key)}`,
  `ssl.certificate.location=${path(certificate)}`,
]

/** Returns whether kcat connects, and the error of samsa. */
async function connect(t: Test, { bootstrapServers }: RunningBroker, lines: readonly string[]) {
  const file = path('client.conf')
  writeFileSync(file, `${lines.join('\n')}\n`)
  const { code } = await run('kcat', ['-F', file, '-b', bootstrapServers, '-L', '-m', '5'])
  const topics = commandLine(t).run(['topics', '-b', bootstrapServers, '--command-config', file])
  const error = await topics.then(() => undefined, String)
  return { kcat: code === 0, error }
}

t.test('a TLS file that works for kcat works for samsa', async (t) => {
  const files = [
    [CA, ...identity('rsa.key')],
    [CA, ...identity('ec.key', 'ec.pem')],
    [CA, ...identity('encrypted.key'), 'ssl.key.password=opensesame'],
    [CA, ...identity('pkcs8.key'), 'ssl.key.password=opensesame '],
    [CA, ...identity('rsa.key'), 'ssl.key.password=spare', 'ssl.keystore.password=spare'],
    [CA, ...identity('rsa.key'), 'ssl.cipher.suites=ECDHE-RSA-AES128-GCM-SHA256:!aNULL'],
    [`ssl.ca.location=${path('hashed')}`, ...identity('rsa.key')],
    [
      CA,
      `ssl.keystore.location=${path('rsa.p12')}`,
      'ssl.keystore.password=opensesame',
      'ssl.key.password=x',
    ],
    [CA, ...identity('rsa.key'), `ssl.crl.location=${path('empty.crl')}`],
    [CA, ...identity('rsa.key'), 'ssl.curves.list=P-384', 'ssl.sigalgs.list=RSA-PSS+SHA256'],
    ['enable.ssl.certificate.verification=false', ...identity('rsa.key')],
  ]
  for (const lines of files) {
    const result = await connect(t, broker, ['security.protocol=ssl', ...lines])
    t.strictSame(result, { kcat: true, error: undefined }, lines.join(' '))
  }
})

t.test('an error names a property of the file', async (t) => {
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
  writeFileSync(path('other.key'), privateKey.export({ type: 'sec1', format: 'pem' }))
  const cases: [string[], RegExp][] = [
    [
      [CA, ...identity('encrypted.key'), 'ssl.key.password=x'],
      /ssl.key.location=.*password is wrong/,
    ],
    [[CA, ...identity('rsa.pem')], /ssl.key.location=.*no valid PEM private key/],
    [[CA, ...identity('rsa.key', 'rsa.key')], /ssl.certificate.location=.*no PEM certificate/],
    [
      [CA, ...identity('other.key', 'ec.pem')],
      /ssl.key.location=.* does not match ssl.certificate/,
    ],
    [[CA, 'ssl.cipher.suites=NOTHING'], /ssl.cipher.suites selects no cipher suite/],
    [[`ssl.ca.location=${path('none')}`], /ssl.ca.location=.*no such file/],
    [[`ssl.ca.location=${directory}`, ...identity('rsa.key')], /ssl.ca.location=.*openssl rehash/],
    [
      [CA, ...identity('rsa.key'), `ssl.crl.location=${path('revoked.crl')}`],
      /certificate revoked/,
    ],
    [[CA, 'ssl.crl.location=none.crl'], /ssl.crl.location=none.crl: no such file/],
    [[CA, ...identity('rsa.key'), 'ssl.curves.list=none'], /ssl.curves.list has an unknown/],
    [[CA, ...identity('rsa.key'), 'ssl.sigalgs.list=none'], /ssl.sigalgs.list has an unknown/],
    [
      [CA, ...identity('rsa.key'), 'ssl.engine.location=none.so'],
      /ssl.engine.location is not supported/,
    ],
    [identity('rsa.key'), /add the issuing CA to ssl.ca.location/],
  ]
  for (const [lines, message] of cases) {
    const { kcat, error } = await connect(t, broker, ['security.protocol=ssl', ...lines])
    t.equal(kcat, false, lines.join(' '))
    t.match(error, message)
  }
})

t.test('a SASL file that works for kcat works for samsa', async (t) => {
  const password = 'Endpoint=sb://a/;SharedAccessKey=b+c='
  await using secured = await startBroker({ tls: true, users: { $ConnectionString: password } })
  writeFileSync(path('sasl-ca.pem'), secured.authority!)
  const common = [
    'security.protocol=SASL_SSL\r',
    `ssl.ca.location=${path('sasl-ca.pem')}`,
    ' sasl.mechanism=PLAIN ',
  ]
  const module = 'org.apache.kafka.common.security.plain.PlainLoginModule'
  const logins = [
    ['sasl.username=$ConnectionString ', `sasl.password=${password}\t`],
    ['sasl.username=$ConnectionString', `sasl.password=${password.replace(/[:=]/g, '\\$&')}`],
    [`sasl.jaas.config=${module} required username="$ConnectionString" password="${password}";`],
  ]
  for (const login of logins) {
    const result = await connect(t, secured, [...common, ...login])
    t.strictSame(result, { kcat: true, error: undefined }, login.join(' '))
  }
})
