// @tools npm
// @timeout 600

import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Test, t } from '#tap'
import { containing } from '../../support/assert-match.ts'
import { temporaryDirectory } from '../../support/teardown.ts'
import { runWithoutTap } from '../examples/package.ts'

const { version } = JSON.parse(readFileSync('package.json', 'utf8'))
const { pythonVersion } = await import(`${process.cwd()}/scripts/release/version.ts`)
const TAG = `v${version}`
const PLATFORMS = ['linux-x64', 'linux-arm64', 'darwin-arm64', 'win32-x64']
const WHEEL_TAGS = [
  'manylinux_2_28_x86_64',
  'manylinux_2_28_aarch64',
  'macosx_13_0_arm64',
  'win_amd64',
]
const FILES = [
  `samsa-${version}.tgz`,
  `samsa-spring-kafka-${version}.jar`,
  ...['go', 'maven', 'playground', 'licenses'].map((name) => `samsa-${name}-${version}.zip`),
  ...PLATFORMS.map((name) => `samsa-${version}-${name}${name === 'win32-x64' ? '.exe' : ''}`),
  ...PLATFORMS.map((name) => `samsa-junit-${version}-${name}.jar`),
  ...WHEEL_TAGS.map((name) => `samsa_kafka-${pythonVersion(version)}-py3-none-${name}.whl`),
]

/** Creates a complete release, and stand-ins for `docker` and `gh` that record their arguments. */
function prepare(t: Test, dockerExitCode = 0) {
  const [folder, bin] = [temporaryDirectory(t), temporaryDirectory(t)]
  mkdirSync(join(folder, 'images'))
  for (const name of [...FILES, 'images/amd64.tar', 'images/arm64.tar']) {
    writeFileSync(join(folder, name), name)
  }
  const log = join(bin, 'commands')
  for (const [name, code] of Object.entries({ docker: dockerExitCode, gh: 0 })) {
    const script = `#!/bin/sh\necho ${name} "$@" >> '${log}'\nexit ${code}\n`
    writeFileSync(join(bin, name), script, { mode: 0o755 })
  }
  const args = ['scripts/release/publish.ts', '--repository', 'Owner/samsa', folder]
  return {
    folder,
    publish: (...more: string[]) =>
      runWithoutTap(process.execPath, [...args, ...more], { env: { PATH: bin } }),
    commands: () => (existsSync(log) ? readFileSync(log, 'utf8').trim().split('\n') : []),
  }
}

t.test('the image is pushed, and then every file is uploaded with its checksum', async (t) => {
  const { folder, publish, commands } = prepare(t)
  t.match(await publish('--tag', TAG), { code: 0 })
  const image = `ghcr.io/owner/samsa:${version}`
  const [manifest, release] = commands().slice(-2)
  t.strictSame(
    commands().filter((command) => command.startsWith('docker push')),
    [`docker push ${image}-amd64`, `docker push ${image}-arm64`],
  )
  t.match(manifest, containing(`imagetools create --tag ${image} `))
  t.ok(manifest!.endsWith(` ${image}-amd64 ${image}-arm64`))
  t.match(release, containing(`gh release create ${TAG} `))
  const uploaded = release!.split(' ').slice(-FILES.length - 1)
  t.strictSame(uploaded.sort(), [...FILES, 'SHA256SUMS'].sort())
  t.strictSame(
    readFileSync(join(folder, 'SHA256SUMS'), 'utf8').trim().split('\n').sort(),
    FILES.map((name) => `${createHash('sha256').update(name).digest('hex')}  ${name}`).sort(),
  )
  const notes = readFileSync(join(folder, 'notes.md'), 'utf8')
  t.match(notes, containing(`](https://github.com/Owner/samsa/blob/${TAG}/docs/`))
  t.notMatch(notes, /^## /m, 'the notes cover one version')
})

t.test('a dry run, a wrong tag and a missing file publish nothing', async (t) => {
  const { folder, publish, commands } = prepare(t)
  t.match(await publish('--tag', TAG, '--dry-run'), { code: 0, stdout: /gh release create/ })
  t.match(await publish('--tag', 'v0.0.1'), { code: 1, stderr: /The tag is v0\.0\.1, but/ })
  rmSync(join(folder, 'images/arm64.tar'))
  t.match(await publish('--tag', TAG), { code: 1, stderr: /lacks images\/arm64\.tar/ })
  t.strictSame(commands(), [])
})

t.test('no release is created if the image fails', async (t) => {
  const { publish, commands } = prepare(t, 1)
  t.match(await publish('--tag', TAG), { code: 1 })
  t.strictSame(commands(), ['docker load --input images/amd64.tar'])
})

t.test("a prerelease's wheel has a PEP 440 version", async (t) => {
  t.strictSame(['0.4.0', '0.4.0-alpha.0', '0.4.0-beta.12', '0.4.0-rc.1'].map(pythonVersion), [
    '0.4.0',
    '0.4.0a0',
    '0.4.0b12',
    '0.4.0rc1',
  ])
  t.throws(() => pythonVersion('0.4.0-next'), /End a prerelease with/)
})
