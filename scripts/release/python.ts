import { execFileSync, spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { platformOf } from './platforms.ts'
import { pythonVersion } from './version.ts'

export interface WheelOptions {
  readonly root: string
  readonly version: string
  readonly platform: string
  /** The folder to which the wheel is written. */
  readonly out: string
}

export const wheelName = (version: string, platform: string): string =>
  `samsa_kafka-${pythonVersion(version)}-py3-none-${platformOf(platform).wheel}.whl`

/**
 * Builds a platform's wheel from `kits/python/pyproject.toml` with pip, or else with uv, and returns its path.
 * Without them or a package index, it packs the same files itself.
 */
export function makeWheel({ root, version, platform, out }: WheelOptions): string {
  const wheel = join(out, wheelName(version, platform))
  const hasPip = (python: string) => spawnSync(python, ['-m', 'pip', '--version']).status === 0
  const python = ['python3', 'python'].find(hasPip)
  const [command, ...args] =
    python === undefined
      ? ['uv', 'build', '--wheel', '--out-dir', out]
      : [python, '-m', 'pip', 'wheel', '--no-deps', '--wheel-dir', out]
  const { status, error } = spawnSync(command, [...args, '--quiet', join(root, 'kits/python')], {
    env: { ...process.env, SAMSA_WHEEL_PLATFORM: platform },
    stdio: ['ignore', 'inherit', 'inherit'],
  })
  if (status !== 0) {
    const cause = error ? 'Neither pip nor uv is available' : 'The build backend failed (see above)'
    console.warn(`${cause}, so the wheel is packed with minimal metadata`)
    const script = join(import.meta.dirname, 'pack-wheel.ts')
    execFileSync(process.execPath, [script, platform, wheel], { stdio: 'inherit' })
  }
  return wheel
}
