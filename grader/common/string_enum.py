"""A string-valued enum that can preserve unknown values."""

from enum import StrEnum
from typing import Any, Self


class StringEnum(StrEnum):
    def __reduce_ex__(self, protocol: object) -> tuple[Any, ...]:
        return type(self).lenient, (self.value,)

    @classmethod
    def lenient(cls, value: str) -> Self:
        """Returns the member with this value. An unknown value, such as one stored by
        another release, is preserved in an instance that equals no member."""
        known = cls._value2member_map_.get(value)
        if isinstance(known, cls):
            return known
        if not isinstance(value, str):
            raise TypeError(f"{cls.__name__} must be a string, not {value!r}")
        unknown = str.__new__(cls, value)
        unknown._name_, unknown._value_ = "UNKNOWN", value
        return unknown
