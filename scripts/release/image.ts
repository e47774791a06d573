import { spawnSync } from 'node:child_process'
import { copyFileSync, cpSync } from 'node:fs'
import { basename, join } from 'node:path'

/** Returns docker or podman, whichever is available, or undefined. */
export const containerEngine = () =>
  ['docker', 'podman'].find((name) => spawnSync(name, ['info'], { stdio: 'ignore' }).status === 0)

/**
 * Builds the image from the package.
 *
 * @param folder for temporary files
 */
export function makeImage({ engine, root, names, tarball, folder }) {
  const context = join(folder, 'image')
  cpSync(join(root, 'docker'), join(context, 'docker'), { recursive: true })
  copyFileSync(tarball, join(context, basename(tarball)))
  const args = ['--file', join(context, 'docker/Dockerfile')]
  // Podman's default format, OCI, has no HEALTHCHECK.
  if (engine === 'podman') args.push('--format', 'docker')
  args.push('--build-arg', `TARBALL=${basename(tarball)}`, ...names.flatMap((name) => ['-t', name]))
  const { status } = spawnSync(engine, ['build', ...args, context], {
    stdio: ['ignore', 'ignore', 'inherit'],
  })
  if (status !== 0) throw new Error(`${engine} build failed`)
}
