import { existsSync, mkdirSync, readdirSync, renameSync } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { join, resolve } from 'node:path'
import { type RunOptions, type RunResult, run } from '../../support/run.ts'
import { until } from '../../support/until.ts'

const PACKING_MS = 600_000
const INSTALLING_MS = 300_000
/** The package is built here, once per compilation of the tests. */
const FOLDER = resolve('build/package')

/** Like {@link run}, without tap's Node options. */
export function runWithoutTap(
  command: string,
  args: readonly string[],
  options?: RunOptions,
): Promise<RunResult> {
  // tap sets this variable for every child process.
  return run('/usr/bin/env', ['-u', 'NODE_OPTIONS', command, ...args], options)
}

/**
 * Like {@link runWithoutTap}.
 * @throws Error with the output if the exit code is not 0
 */
export async function mustRun(...command: Parameters<typeof runWithoutTap>): Promise<void> {
  const { code, stdout, stderr } = await runWithoutTap(...command)
  if (code !== 0)
    throw new Error(`${command.slice(0, 2).flat().join(' ')}: ${code}\n${stdout}${stderr}`)
}

/** Returns the path of the packed package. The first caller packs it. */
export async function packedTarball(): Promise<string> {
  const found = (): string | undefined => {
    const name = existsSync(FOLDER) && readdirSync(FOLDER).find((file) => file.endsWith('.tgz'))
    return name ? join(FOLDER, name) : undefined
  }
  if (mkdirSync(FOLDER, { recursive: true }) === undefined) {
    return until(found, 'the package', PACKING_MS)
  }
  const unfinished = join(FOLDER, 'unfinished')
  mkdirSync(unfinished)
  await mustRun('npm', ['pack', '--pack-destination', unfinished], { timeoutMs: PACKING_MS })
  const [name] = readdirSync(unfinished)
  renameSync(join(unfinished, name!), join(FOLDER, name!))
  return found()!
}

/** Installs the package in a directory and returns the directory of its command. */
export async function installedCommand(folder: string): Promise<string> {
  await writeFile(join(folder, 'package.json'), JSON.stringify({ private: true }))
  await installPackages(folder, [await packedTarball()])
  return join(folder, 'node_modules/.bin')
}

/** Installs the dependencies of a directory's package.json. */
export async function installPackages(folder: string, more: readonly string[] = []): Promise<void> {
  const args = ['install', '--prefer-offline', '--no-audit', '--no-fund', '--loglevel=error']
  await mustRun('npm', [...args, ...more], { cwd: folder, timeoutMs: INSTALLING_MS })
}
