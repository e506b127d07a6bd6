import type { ThemeConfig } from 'antd';

/** Each has a contrast of at least 4.5 to 1 against white. */
export const COLORS = {
  primary: '#0b5cad',
  success: '#237804',
  warning: '#9a5b00',
  error: '#c21f24',
  muted: '#5a6472',
} as const;

export const SERIES_COLORS: string[] = [COLORS.primary, '#2f9e6b', '#e0982b', '#7c5cc4', '#d1495b', '#8a94a3'];

export const theme: ThemeConfig = {
  token: {
    colorPrimary: COLORS.primary,
    colorPrimaryHover: '#1d6cba',
    colorPrimaryBg: '#eaf3fc',
    colorInfo: COLORS.primary,
    colorInfoBg: '#eaf3fc',
    colorInfoBorder: '#b5d2ee',
    colorLink: COLORS.primary,
    colorSuccess: COLORS.success,
    colorSuccessBg: '#f0f9eb',
    colorSuccessBorder: '#bfe0ad',
    colorWarning: COLORS.warning,
    colorWarningBg: '#fff8e6',
    colorWarningBorder: '#f0d494',
    colorError: COLORS.error,
    colorErrorBg: '#fff2f0',
    colorErrorBorder: '#f5c0bb',
    colorText: '#1b2430',
    colorTextSecondary: COLORS.muted,
    colorTextDescription: COLORS.muted,
    colorTextTertiary: COLORS.muted,
    colorTextPlaceholder: '#6b7480',
    colorBgLayout: '#f4f6f9',
    colorErrorHover: '#a8171c',
    // On a slow device, antd's animations move a list away between press and release, so the click is lost. They also wait
    // for a transition that a quick response never starts, which leaves "loading" in a button's name.
    motion: false,
    opacityLoading: 1,
    borderRadius: 8,
    controlHeight: 36,
    fontFamily:
      "system-ui, -apple-system, 'Segoe UI', 'PingFang SC', 'Microsoft YaHei', 'Noto Sans CJK SC', sans-serif",
  },
};
