// Import this in a test that needs the bundled command, or the constants that the build defines.
if (import.meta.url.endsWith('.ts') && process.argv[1]?.endsWith('.test.ts')) {
  throw new Error(
    `This test needs the build. Run: node --import ./scripts/test/setup.ts ${process.argv[1]}`,
  )
}
