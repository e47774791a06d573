import { t } from '#tap'
import { checkSecurity } from '../../../../../src/tools/embedded/options/security-options.ts'

t.test('validates option types at run time', async (t) => {
  const wrong: [object, string][] = [
    [{ users: ['alice'] }, "users must map names to passwords, such as { alice: 'secret' }"],
    [{ acls: {} }, "acls must be an array, such as [{ user: 'alice', allow: 'read' }]"],
    [{ tls: ['kafka.test'] }, 'tls must be a boolean or an object'],
    [{ tls: { hosts: 'kafka.test' } }, "tls.hosts must be an array, such as ['kafka.test']"],
    [
      { tls: { clientAuth: 'required' } },
      'Unknown tls option clientAuth. Valid options: hosts, clientCertificates',
    ],
  ]
  for (const [options, message] of wrong) {
    t.throws(() => checkSecurity(options), { name: 'TypeError', message })
  }
})
