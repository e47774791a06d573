import { X509Certificate } from 'node:crypto'
import forge from 'node-forge'
import { t } from '#tap'
import { Authority } from '../../../../src/security/authority/authority.ts'
import { truststore } from '../../../../src/security/tls/stores/truststore.ts'

t.test('a truststore opens with its password and contains the certificate', async (t) => {
  const authority = Authority.create()
  const store = forge.asn1.fromDer(truststore(authority.certificate, 'pässword').toString('latin1'))
  const { safeContents } = forge.pkcs12.pkcs12FromAsn1(store, 'pässword')
  const [bag] = safeContents[0]!.safeBags
  t.equal(bag!.attributes.friendlyName[0], 'samsa')
  const certificate = Buffer.from(forge.asn1.toDer(bag!.asn1).getBytes(), 'latin1')
  t.strictSame(certificate, new X509Certificate(authority.certificate).raw)
  t.throws(() => forge.pkcs12.pkcs12FromAsn1(store, 'password'), { message: /MAC/ })
})
