import { t } from '#tap'
import { unknownNames } from '../../../../src/metadata/config/unknown-names.ts'

t.test('recognizes listener and mechanism prefixes', async (t) => {
  const names = [
    'listener.name.outside.ssl.keystore.location',
    'listener.name.outside.plain.sasl.jaas.config',
    'listener.name.outside.oauthbearer.sasl.oauthbearer.expected.issuer',
    'listener.name.outside.sasl.jass.config',
    'plain.sasl.jaas.config',
  ]
  t.strictSame(unknownNames(names), names.slice(3))
})
