import { RUNTIME } from './runtime.ts'

/**
 * Runs work that passes many large buffers through a small heap. V8 counts the buffers against the heap's limit, and
 * would otherwise collect the whole heap for every 10 MB. The setting applies to the whole process, so only a command
 * may call this.
 */
export async function withFewerCollections<T>(work: () => Promise<T>): Promise<T> {
  if (RUNTIME !== 'Node') return work()
  // Loading this module takes time that other commands should not spend.
  const { setFlagsFromString } = process.getBuiltinModule('node:v8')
  setFlagsFromString('--heap-growing-percent=400')
  try {
    return await work()
  } finally {
    // The compile cache is valid only for the default flags.
    setFlagsFromString('--heap-growing-percent=0')
  }
}
