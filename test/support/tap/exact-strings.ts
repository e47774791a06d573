// Makes a string in a pattern mean equality, in t.match, t.throws, t.rejects and their relatives.
// By default it matches any substring, so that '1' accepts '-1'. test/runner.slow.test.ts checks this.
import { Match } from 'tcompare'

const { test } = Match.prototype
Match.prototype.test = function () {
  const { object, expect } = this
  return typeof object === 'string' && typeof expect === 'string'
    ? object === expect
    : test.call(this)
}
