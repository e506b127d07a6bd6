import { expect, test } from 'vitest';
import { translators } from '../../i18n';
import { causeOf } from './cause';

test.each([
  ['补做的加工费 Work for a remake', '补做的加工费', 'Work for a remake'],
  ['拒收 2 件 2 pieces rejected', '拒收 2 件', '2 pieces rejected'],
  ['运费（补做） The buyer’s trip', '运费（补做）', 'The buyer’s trip'],
  ['承担差价的 50% Bears 50% of it', '承担差价的 50%', 'Bears 50% of it'],
  ['按图返工 M8 孔', '按图返工 M8 孔', '按图返工 M8 孔'],
  ['Wrong start time', 'Wrong start time', 'Wrong start time'],
])('the note "%s" in each language', (note, chinese, english) => {
  expect([causeOf(note, translators.zh), causeOf(note, translators.en)]).toEqual([chinese, english]);
});
