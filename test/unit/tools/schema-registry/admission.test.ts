import { t } from '#tap'
import { requireTrustedHost } from '../../../../src/tools/schema-registry/http/access.ts'

const client = { address: '127.0.0.1', certificate: undefined }

const isAdmitted = (headers: Record<string, string>, scheme = 'http') => {
  try {
    requireTrustedHost({ method: 'GET', target: '/', headers, client }, scheme, [
      'kafka.example.com',
    ])
    return true
  } catch {
    return false
  }
}

t.test('only host names that no public site can have are admitted', (t) => {
  const names = ['localhost', '127.0.0.1', '[::1]', 'samsa', 'host.docker.internal']
  const others = ['registry.default.svc.cluster.local', 'kafka.example.com']
  for (const name of [...names, ...others]) t.ok(isAdmitted({ host: `${name}:8081` }), name)
  for (const name of ['evil.example', '127.0.0.1.nip.io', 'localhost.evil.example', '', 'a@b']) {
    t.notOk(isAdmitted({ host: `${name}:8081` }), name)
  }
  t.notOk(isAdmitted({}))
  t.end()
})

t.test('cross-origin requests are rejected', (t) => {
  const host = 'localhost:8081'
  t.ok(isAdmitted({ host, origin: 'http://localhost:8081' }))
  t.ok(isAdmitted({ host, origin: 'https://localhost:8081' }, 'https'))
  t.notOk(isAdmitted({ host, origin: 'https://localhost:8081' }))
  t.notOk(isAdmitted({ host, origin: 'http://localhost:3000' }))
  t.notOk(isAdmitted({ host, 'sec-fetch-site': 'cross-site' }))
  t.end()
})
