import { join } from 'node:path'
import { type Test, t } from '#tap'
import { createRootCommand, parseCommand } from '../../../../../src/tools/cli/parsing/parser.ts'
import type { StartArguments } from '../../../../../src/tools/cli/start/options/arguments.ts'
import { resolveStartArguments } from '../../../../../src/tools/cli/start/options/resolve-arguments.ts'
import { START } from '../../../../../src/tools/cli/start/options/start-command.ts'
import { checkClusterOptions } from '../../../../../src/tools/embedded/options/check-options.ts'
import { directoryWith } from '../../../../support/files.ts'

function resolve(t: Test, yaml: string, flags = '', environment = {}): Promise<StartArguments> {
  const path = join(directoryWith(t, { 'p.yaml': `{ ${yaml} }` }), 'p.yaml')
  const args = ['--project', path, ...flags.split(' ').filter(Boolean)]
  const result = parseCommand(createRootCommand(), START, args)
  if ('help' in result) throw new Error('unexpected help')
  return resolveStartArguments(result.parsed, environment)
}

t.test('flags and variables override the project file', async (t) => {
  const listeners = "config: { listeners: 'PLAINTEXT://:1', num.partitions: 2 }"
  const cases: [
    yaml: string,
    flags: string,
    option: keyof StartArguments,
    expected: unknown,
    environment?: object,
  ][] = [
    ['port: 1', '', 'port', 1],
    ['port: 1', '--port 0', 'port', 0],
    ['port: 1', 'a.properties', 'port', undefined],
    ['port: 1, brokers: 1', '--broker-ports 2', 'port', undefined],
    [listeners, '--port 2', 'config', { 'num.partitions': '2' }],
    ['directory: d', '--memory', 'directory', undefined],
    ['directory: d', '--config a.properties', 'directory', undefined],
    ['users: { a: b }', '--user c:d:e', 'users', { c: 'd:e' }],
    ['users: { a: b }', '--users f', 'users', undefined],
    ['tls: false', '--tls', 'tls', true],
    ['tls: { hosts: [a] }', '--tls', 'tlsHosts', ['a']],
    ['tls: { hosts: [a] }', '--tls-host b', 'tlsHosts', ['b']],
    ['failOnWarnings: true', '', 'failOnWarnings', true],
    ['failOnWarnings: true, brokers: 2', '--processes', 'failOnWarnings', undefined],
    ['consolePort: 1', '--control-port 2', 'consolePort', 1],
    ['consolePort: false', '--control-port 2', 'consolePort', false],
    ['consolePort: false', '--console-port 2', 'consolePort', 2],
    ['schemaRegistry: true', '', 'schemaRegistryPort', 8081],
    ['schemaRegistry: false', '', 'schemaRegistryPort', undefined],
    ['schemaRegistry: true', '--memory --control-port 0', 'schemaRegistryPort', 0],
    ['port: 1', '', 'profile', 'fast'],
    ['port: 1', '--no-project', 'profile', 'fast'],
    ['port: 1', '--memory --control-port 0', 'profile', 'fast'],
    ['port: 1', 'a.properties', 'profile', 'kafka'],
    ['port: 1', '--container', 'profile', 'kafka'],
    ['profile: fast', '--container', 'profile', 'fast'],
    ['profile: fast', '', 'profile', 'ci', { SAMSA_PROFILE: 'ci' }],
    ['profile: fast', '--profile test', 'profile', 'test', { SAMSA_PROFILE: 'ci' }],
    [
      'controlPort: 0, controlToken: a',
      '',
      'controlToken',
      undefined,
      { SAMSA_CONTROL_TOKEN: 'b' },
    ],
    ['consolePort: 1', '--control-port 2 --container', 'consolePort', undefined],
    ['port: 0', '--container', 'port', undefined],
    ['port: 0, schemaRegistry: true', '', 'schemaRegistryPort', 0],
    ['port: 0, schemaRegistry: true', '--container', 'schemaRegistryPort', 8081],
    ['asVersion: 3.7', '', 'asVersion', '3.7', { SAMSA_AS_VERSION: '3.8' }],
    ['asVersion: 3.7', '--container', 'asVersion', undefined, { SAMSA_AS_VERSION: '3.8' }],
  ]
  for (const [yaml, flags, option, expected, environment] of cases) {
    t.strictSame((await resolve(t, yaml, flags, environment))[option], expected, `${yaml} ${flags}`)
  }
})

t.test('combinations are checked after the merge', async (t) => {
  for (const [yaml, flags, message] of [
    ['brokers: 2', '--host h', /^--brokers cannot be used with --host .*also sets options/],
    ['brokers: 2', '--port 65535', /^--brokers 2: not enough ports/],
    ['brokers: 2, acls: []', '--processes', /^--processes cannot be used with the key acls/],
    ['controlToken: a', '--no-console', /^--control-token requires the console, or --control-port/],
    ['controlPort: 1', '--port 1', /^--port and --control-port both use port 1/],
  ] as const) {
    await t.rejects(resolve(t, yaml, flags), { name: 'UsageError', message })
  }
  await t.resolves(resolve(t, 'brokers: 2', '--port 65534'))
})

t.test('every entry point has the same limit on brokers', async (t) => {
  const checks: ((brokers: number) => Promise<unknown>)[] = [
    (brokers: number) => resolve(t, `brokers: ${brokers}`),
    (brokers: number) => resolve(t, '', `--brokers ${brokers}`),
    async (brokers: number) => checkClusterOptions({ brokers }),
  ]
  for (const check of checks) {
    await t.resolves(check(100))
    await t.rejects(check(101), { message: /1 (to|and) 100/ })
  }
})
