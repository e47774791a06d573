import { X509Certificate } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { t } from '#tap'
import { readStore } from '../../../../src/security/tls/configured-stores.ts'
import { subjectName } from '../../../../src/security/tls/distinguished-name.ts'
import type { KeyStore } from '../../../../src/security/tls/stores/key-store.ts'
import { readPemCertificates, readPemKey } from '../../../../src/security/tls/stores/pem.ts'

const STORE = 'store-secret'
const KEY = 'key-secret'
const fileOf = (name: string) => readFileSync(join(process.cwd(), 'test/golden/key-stores', name))
const subjectOf = (certificate: Buffer) => subjectName(certificate)

/** Lists the entries of a store, and marks keys that do not match their certificate. */
function listEntries({ keys, trusted }: KeyStore): string[] {
  return [
    ...keys.map(({ alias, key, chain }) => {
      const keyMatches = new X509Certificate(chain[0]!).checkPrivateKey(key())
      return `${alias}: ${chain.map(subjectOf).join(' by ')}${keyMatches ? '' : ', another key'}`
    }),
    ...trusted.map(({ alias, certificate }) => `${alias}: trusted ${subjectOf(certificate)}`),
  ]
}

t.test('reads keystores written by keytool and openssl', async (t) => {
  const one = 'one: CN=one by CN=ca'
  const ca = 'ca: trusted CN=ca'
  const expected: Record<string, string[]> = {
    'java8.jks': [one, 'two: CN=two,O=Ümlaut', ca],
    'java8.p12': [one, ca],
    'java17.p12': [one, 'two: CN=two,O=Ümlaut', ca],
    'java25.p12': ['one: CN=one'],
    'openssl1.p12': [one],
    'openssl3.p12': [one],
    'openssl-des.p12': [one],
    'trust.jks': [ca],
    'trust.p12': [ca],
    'openssl-trust.p12': [],
  }
  for (const [name, entries] of Object.entries(expected)) {
    const store = readStore(fileOf(name), STORE, name === 'java8.jks' ? KEY : undefined)
    t.strictSame(listEntries(store).sort(), entries.sort(), name)
  }
})

t.test('reports a wrong password', async (t) => {
  for (const name of ['java8.jks', 'java8.p12', 'java17.p12', 'openssl1.p12', 'openssl3.p12']) {
    t.throws(() => readStore(fileOf(name), 'other'), { message: /password is wrong/ }, name)
    const { keys } = readStore(fileOf(name), STORE, 'other')
    t.throws(() => keys[0]!.key(), { message: /password.* is wrong/ }, `a key of ${name}`)
  }
  t.strictSame(listEntries(readStore(fileOf('trust.jks'), undefined)), ['ca: trusted CN=ca'])
  t.strictSame(
    listEntries(readStore(fileOf('trust.p12'), undefined)),
    [],
    'as in Java: all is encrypted',
  )
})

t.test('rejects invalid and truncated keystores', async (t) => {
  t.throws(() => readStore(fileOf('plain.pem'), STORE), { message: /is in PEM format/ })
  t.throws(() => readStore(Buffer.from('hello'), STORE), { message: /not in JKS or PKCS/ })
  t.throws(() => readStore(Buffer.alloc(0), STORE), { message: /not in JKS or PKCS/ })
  for (const name of ['java8.jks', 'java17.p12']) {
    const bytes = fileOf(name)
    for (let length = 1; length < bytes.length; length += 97) {
      t.throws(() => readStore(bytes.subarray(0, length), undefined), { name: 'KeyStoreError' })
    }
  }
})

t.test('reads PEM like Kafka', async (t) => {
  const read = (name: string, password?: string) => {
    const text = fileOf(name).toString()
    return listEntries({ keys: [readPemKey(text, text, password)], trusted: [] })
  }
  t.strictSame(read('plain.pem'), ['kafka: CN=one'])
  t.strictSame(read('encrypted.pem', KEY), ['kafka: CN=one by CN=ca'])
  t.throws(() => read('encrypted.pem', 'other'), { message: /password is wrong/ })
  t.throws(() => read('encrypted.pem'), { message: /ssl.key.password is missing/ })
  t.throws(() => read('plain.pem', KEY), { message: /not encrypted/ })
  t.throws(() => read('sec1.pem'), { message: /EC PRIVATE KEY.*openssl pkcs8/ })
  const text = fileOf('encrypted.pem').toString()
  const [first, second] = text.match(/-----BEGIN CERT.*?-----END CERTIFICATE-----\n/gs)!
  t.equal(readPemCertificates(`CN: ca\n${first}\nsubject=/CN=x\n${second}`).length, 2)
  const oneLine = `${first}`.replaceAll('\n', ' ')
  t.equal(readPemCertificates(oneLine).length, 1, 'in one line, as in a properties file')
  t.throws(() => readPemCertificates('nothing'), { message: /no PEM certificate/ })
  t.throws(() => readPemCertificates(`${first}`.replace('MII', 'MIJ')), { message: /corrupt/ })
  t.throws(() => readPemKey(text + text, text, KEY).key(), {
    message: /one private key, but found 2/,
  })
})
