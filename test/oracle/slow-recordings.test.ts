import t from 'tap'
import { scripts } from './scripts/index.js'
import { isSlow, testAgainstRecording } from './support/recording-tests.js'

for (const script of scripts.filter(isSlow)) testAgainstRecording(t, script)
