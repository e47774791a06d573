import { spawnSync } from 'node:child_process'
import { copyFileSync, cpSync } from 'node:fs'
import { basename, join } from 'node:path'

/** Returns docker or podman, whichever is available, or undefined. */
export const containerEngine = (): string | undefined =>
  ['docker', 'podman'].find((name) => spawnSync(name, ['info'], { stdio: 'ignore' }).status === 0)

export interface ImageOptions {
  /** The command, docker or podman. */
  readonly engine: string
  readonly root: string
  /** The names of the image, each with its tag. */
  readonly names: readonly string[]
  /** The path of the npm package. */
  readonly tarball: string
  /** A folder for temporary files. */
  readonly folder: string
}

/** Builds the image from the package. */
export function makeImage({ engine, root, names, tarball, folder }: ImageOptions): void {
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
