import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { type Script, versionsOf } from '../support/script.ts'

/** SASL requests on a listener without SASL. */
export const sasl: Script = {
  name: 'sasl',
  async run(t) {
    for (const version of versionsOf(ApiKey.SaslHandshake)) {
      await t.request('a mechanism [ILLEGAL_SASL_STATE]', ApiKey.SaslHandshake, version, {
        mechanism: 'PLAIN',
      })
    }
    for (const version of versionsOf(ApiKey.SaslAuthenticate)) {
      const authBytes = Buffer.from('\0user\0password')
      await t.request('a password [ILLEGAL_SASL_STATE]', ApiKey.SaslAuthenticate, version, {
        authBytes,
      })
    }
  },
}
