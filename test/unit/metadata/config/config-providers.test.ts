import { mkdirSync, writeFileSync } from 'node:fs'
import { t } from '#tap'
import { resolveConfigVariables } from '../../../../src/metadata/config/config-providers.ts'
import { assertMatch } from '../../../support/assert-match.ts'
import { temporaryDirectory } from '../../../support/teardown.ts'

const PACKAGE = 'org.apache.kafka.common.config.provider'

function resolve(variable: string, settings: Record<string, string> = {}) {
  const providers = {
    'f.class': `${PACKAGE}.FileConfigProvider`,
    'd.class': `${PACKAGE}.DirectoryConfigProvider`,
    'e.class': `${PACKAGE}.EnvVarConfigProvider`,
    ...settings,
  }
  const properties = new Map(
    Object.entries(providers).map(([name, value]) => [`config.providers.${name}`, value]),
  )
  properties.set('config.providers', 'f,d,e').set('x', `<\${${variable}}>`)
  const warnings: string[] = []
  const resolved = resolveConfigVariables(properties, {
    environment: { AB: '$&', EMPTY: '' },
    warn: (_, message) => warnings.push(message),
  })
  return { value: resolved.get('x'), warnings }
}

t.test('resolves variables within the allowlists, and reports the others', async (t) => {
  const root = temporaryDirectory(t)
  for (const name of ['ok', 'ok2']) {
    mkdirSync(`${root}/${name}`)
    writeFileSync(`${root}/${name}/f`, 'k=é\n')
  }
  const allowlists = {
    'f.param.allowed.paths': `${root}/ok`,
    'd.param.allowed.paths': `${root}/ok/`,
    'e.param.allowlist.pattern': 'AB|E.*',
  }
  for (const [variable, value] of [
    [`f:${root}/ok/f:k`, 'é'],
    [`d:${root}/ok:f`, 'k=é\n'],
    ['e:AB', '$&'],
    ['e::AB', '$&'],
    ['e:EMPTY', ''],
  ] as const) {
    for (const settings of [{}, allowlists])
      t.strictSame(resolve(variable, settings), { value: `<${value}>`, warnings: [] })
  }
  for (const [variable, reason] of [
    [`f:${root}/ok/f:other`, /has no key other/],
    ['f:k', /has no path/],
    [`f:${root}/ok2/f:k`, /not in allowed.paths/],
    [`f:${root}/ok/../ok2/f:k`, /not in allowed.paths/],
    [`d:${root}/ok2:f`, /not in allowed.paths/],
    [`d:${root}/ok:../ok2/f`, /has no file/],
    [`d:${root}/ok:..`, /has no file/],
    ['e:ABC', /does not match/],
    ['e:EXTRA', /is not set/],
    ['z:AB', /not listed/],
  ] as const) {
    assertMatch(t, resolve(variable, allowlists), {
      value: `<\${${variable}}>`,
      warnings: [reason],
    })
  }
})

t.test('names the cause of an invalid configuration', async (t) => {
  const missing = `${temporaryDirectory(t)}/missing`
  t.throws(() => resolve(`f:${missing}:k`), /Cannot resolve .* in x: ENOENT/)
  t.throws(() => resolve('e:path:AB'), /takes no path/)
  t.throws(() => resolve('e:AB', { 'e.class': 'com.example.Vault' }), /cannot load the Java class/)
  t.throws(() => resolve('e:AB', { 'f.param.allowed.paths': 'here' }), /not an absolute path/)
  t.throws(() => resolve('e:AB', { 'f.param.allowed.paths': missing }), /does not exist/)
  t.throws(
    () => resolve('e:AB', { 'e.param.allowlist.pattern': '(' }),
    /Invalid .*allowlist.pattern/,
  )
  assertMatch(t, resolve('e:AB', { 'f.class': 'com.example.Vault' }).warnings, [
    /f.class is ignored/,
  ])
  assertMatch(t, resolve('e:AB', { 'e.param.allowlist': 'A' }).warnings, [/allowlist is ignored/])
})
