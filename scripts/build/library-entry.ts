// Everything that the library's chunks contain.
export * from '../../src/index.ts'
export { runners } from '../../src/tools/library/runners/runners.ts'
