import { createRequire } from 'node:module'
import { runtimeRequire } from './runtime-require.ts'

const ABI_SUFFIXES: Partial<Record<NodeJS.Platform, readonly string[]>> = {
  linux: ['-gnu', '-musl'],
  win32: ['-msvc'],
}

/**
 * Loads the prebuilt binary of a napi-rs package. The package's entry point is bypassed: its
 * platform detection takes 18 ms, and trying the candidates takes 3 ms.
 *
 * An addon's result buffers are freed only between event-loop iterations. Streaming code, which can
 * produce gigabytes within one iteration, must use the portable implementation instead.
 *
 * @param binaryPrefix the name of the package's platform packages, without the platform
 * @returns undefined if the package is not installed or has no binary that loads here
 */
export function loadAddon<Addon>(name: string, binaryPrefix = name): Addon | undefined {
  for (const suffix of ABI_SUFFIXES[process.platform] ?? ['']) {
    try {
      const load = createRequire(runtimeRequire.resolve(name))
      return load(`${binaryPrefix}-${process.platform}-${process.arch}${suffix}`) as Addon
    } catch {
      // Not installed, or built for another C library.
    }
  }
  return undefined
}
