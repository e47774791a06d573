import { createPrivateKey } from 'node:crypto'
import { once } from 'node:events'
import { createServer } from 'node:net'
import { type ConnectionOptions, connect, TLSSocket } from 'node:tls'
import { t } from '#tap'
import { brokerConfigs } from '../../../../src/metadata/config/broker-configs.ts'
import { Config } from '../../../../src/metadata/config/config.ts'
import { Authority } from '../../../../src/security/authority/authority.ts'
import { configuredStores } from '../../../../src/security/tls/configured-stores.ts'
import {
  opensslNames,
  secureContext,
  selectKeys,
} from '../../../../src/security/tls/secure-context.ts'
import type { Teardown } from '../../../support/teardown.ts'

const authority = Authority.create()
const { key, certificate } = authority.forServer(['localhost'])
const REQUIRED = {
  'process.roles': 'broker',
  'node.id': '1',
  'controller.listener.names': 'CONTROLLER',
  'ssl.keystore.type': 'PEM',
  'ssl.keystore.key': key,
  'ssl.keystore.certificate.chain': certificate,
}
const contextOf = (settings: Record<string, string>, isClient = false) => {
  const config = new Config(brokerConfigs, new Map(Object.entries({ ...REQUIRED, ...settings })))
  return secureContext(config, configuredStores(config), { isClient, trusts: false })
}

/** Returns the negotiated protocol and cipher suite, or the error code of the handshake. */
async function negotiate(
  t: Teardown,
  settings: Record<string, string>,
  options: ConnectionOptions = {},
): Promise<string> {
  const secureContext = contextOf(settings)
  const server = createServer((socket) => {
    new TLSSocket(socket, { isServer: true, secureContext }).on('error', () => {})
  }).listen(0, '127.0.0.1')
  t.teardown(() => server.close())
  await once(server, 'listening')
  const { port } = server.address() as { port: number }
  const client = connect({ port, host: 'localhost', ca: authority.certificate, ...options })
  try {
    await once(client, 'secureConnect')
    return `${client.getProtocol()} ${client.getCipher().standardName}`
  } catch (error) {
    return (error as NodeJS.ErrnoException).code!
  } finally {
    client.destroy()
  }
}

t.test('applies the configured versions and Java cipher suite names', async (t) => {
  const old = { maxVersion: 'TLSv1.2' } as const
  t.match(await negotiate(t, {}), /^TLSv1.3 /)
  t.match(await negotiate(t, {}, old), /^TLSv1.2 /)
  t.match(await negotiate(t, { 'ssl.enabled.protocols': 'TLSv1.2' }), /^TLSv1.2 /)
  t.match(await negotiate(t, { 'ssl.enabled.protocols': 'TLSv1.3' }, old), /VERSION/)
  t.match(await negotiate(t, { 'ssl.enabled.protocols': 'TLSv1.1,TLSv1.2' }), /^TLSv1.2 /)
  const suites = 'TLS_CHACHA20_POLY1305_SHA256,TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA256'
  t.equal(await negotiate(t, { 'ssl.cipher.suites': suites }), `TLSv1.3 ${suites.split(',')[0]}`)
  t.equal(
    await negotiate(t, { 'ssl.cipher.suites': suites }, old),
    `TLSv1.2 ${suites.split(',')[1]}`,
  )
  for (const only of suites.split(',')) {
    t.match(await negotiate(t, { 'ssl.cipher.suites': only }), new RegExp(` ${only}$`))
  }
})

t.test('ssl.protocol applies to clients but not servers, as in Java', async (t) => {
  const secureContext = contextOf({ 'ssl.protocol': 'TLSv1.2' }, true)
  const options = { secureContext, checkServerIdentity: () => undefined, rejectUnauthorized: false }
  t.match(await negotiate(t, {}, options), /^TLSv1.2 /)
  t.match(await negotiate(t, { 'ssl.protocol': 'TLSv1.2' }), /^TLSv1.3 /)
})

t.test('every cipher suite that Java enables has an OpenSSL name', async (t) => {
  const names = {
    TLS_AES_256_GCM_SHA384: 'TLS_AES_256_GCM_SHA384',
    TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384: 'ECDHE-ECDSA-AES256-GCM-SHA384',
    TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256: 'ECDHE-RSA-CHACHA20-POLY1305',
    TLS_DHE_RSA_WITH_AES_128_CBC_SHA256: 'DHE-RSA-AES128-SHA256',
    TLS_RSA_WITH_AES_256_CBC_SHA: 'AES256-SHA',
    TLS_RSA_WITH_AES_128_GCM_SHA256: 'AES128-GCM-SHA256',
  }
  t.strictSame(opensslNames(Object.keys(names)), Object.values(names))
  for (const name of ['TLS_X', 'ECDHE-RSA-AES256-SHA', 'TLS_RSA_WITH_NULL_SHA']) {
    t.throws(() => opensslNames([name]), { message: new RegExp(name) })
  }
})

t.test('selects the same key as Java among keys of one type', async (t) => {
  const cases: [aliases: string, chosen: string][] = [
    ['z1t,1obu,1lmn,1h6i.example,13wd,214s', '1h6i.example'],
    ['a22.example,23i5.example,25l.example,1486,hsl.example,rw8', 'rw8'],
    ['1ywa.example,1flw,14qa,1xdo,13u,23u2,1dt.example,mpo.example,1ihh', 'mpo.example'],
    [
      '1n4e,12jf,84q.example,m5m.example,f8,une,1f71,1f8z.example,1z9d.example,12sy,1bt0.example,1kal.example,ne0.example,1myo.example,1fhn.example',
      '1kal.example',
    ],
  ]
  const ec = createPrivateKey(key)
  for (const [aliases, chosen] of cases) {
    const keys = aliases.split(',').map((alias) => ({ alias, key: () => ec, chain: [] }))
    t.equal(selectKeys({ keys, trusted: [] })[0]!.alias, chosen)
  }
})
