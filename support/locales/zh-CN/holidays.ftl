accepted-own-holidays = 只能修改本企业的节假日；联盟的节假日由运营方设置
disturbance-alliance-holidays = 联盟调整了节假日安排
holidays-too-many = { $owner } 的日历将有 { COUNT($count) } 个特殊日期，超过上限 { COUNT($most) } 个，请删除该企业或联盟的部分日期
