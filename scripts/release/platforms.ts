// The executable's platforms. node-binary.mjs pins the Node binary of each.

export { NODE_VERSION } from './node-binary.mjs'

export interface Platform {
  /** The suffix of the native addons' platform packages. */
  readonly addon: string
  /** Python's platform tag. */
  readonly wheel: string
  /** The content of a Maven profile's `<os>`. */
  readonly maven: string
}

/** Keyed by `process.platform`-`process.arch`. */
export const platforms: Readonly<Record<string, Platform>> = {
  'linux-x64': {
    addon: 'linux-x64-gnu',
    wheel: 'manylinux_2_28_x86_64',
    maven: '<name>linux</name><arch>amd64</arch>',
  },
  'linux-arm64': {
    addon: 'linux-arm64-gnu',
    wheel: 'manylinux_2_28_aarch64',
    maven: '<name>linux</name><arch>aarch64</arch>',
  },
  'darwin-arm64': {
    addon: 'darwin-arm64',
    wheel: 'macosx_13_0_arm64',
    maven: '<family>mac</family><arch>aarch64</arch>',
  },
  'win32-x64': {
    addon: 'win32-x64-msvc',
    wheel: 'win_amd64',
    maven: '<family>windows</family><arch>amd64</arch>',
  },
}

/** @throws Error if the name is not a key of {@link platforms} */
export function platformOf(name: string): Platform {
  const platform = platforms[name]
  if (platform === undefined) throw new Error(`There is no executable for ${name}`)
  return platform
}

/** Returns the file name of a platform's executable. */
export const executableName = (version: string, platform: string): string =>
  `samsa-${version}-${platform}${platform.startsWith('win32') ? '.exe' : ''}`

/** Returns the file name of the installed command. */
export const commandName = (platform: string): string =>
  platform.startsWith('win32') ? 'samsa.exe' : 'samsa'
