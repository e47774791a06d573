import { copyFileSync, existsSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { buildIfChanged, productInputs } from '../build/if-changed.ts'
import { writePlaygroundAsset } from '../build/playground-site.ts'
import { nodeLicence } from './binaries.ts'
import { bundleCommand } from './bundle.ts'
import { makeExecutable } from './executable.ts'
import { executableName } from './platforms.ts'
import { version } from './version.ts'

const NOTICES = 'THIRD-PARTY-LICENSES.txt'
const root = resolve(import.meta.dirname, '../..')

export interface BuiltExecutable {
  /** The path of the executable. */
  readonly executable: string
  /** The paths of its licences by file name. */
  readonly licences: Readonly<Record<string, string>>
}

/**
 * Builds a platform's executable, unless the previous build is current.
 *
 * @param folder for temporary files; calls with the same folder share one bundle
 */
export async function buildExecutable(platform: string, folder: string): Promise<BuiltExecutable> {
  const output = join(root, 'build/executables', platform)
  const name = executableName(version, platform)
  await buildIfChanged(output, [...productInputs(root), import.meta.dirname], async (staging) => {
    console.error(`Building the executable for ${platform}`)
    const command = join(folder, 'command.js')
    const notices = join(folder, NOTICES)
    if (!existsSync(command)) {
      await bundleCommand(root, command, notices)
      await writePlaygroundAsset(root, folder)
    }
    makeExecutable(platform, command, folder, join(staging, name))
    copyFileSync(notices, join(staging, NOTICES))
  })
  return {
    executable: join(output, name),
    licences: {
      LICENSE: join(root, 'LICENSE'),
      [NOTICES]: join(output, NOTICES),
      'NODE-LICENSE.txt': nodeLicence(platform),
    },
  }
}
